"""An application that writes through Neo4j's driver with its defaults, and remembers what it was told."""

import collections
import itertools
import threading
import time

import neo4j

CREATE = "CREATE (:W {key: $key})"
# All members' clients queue for the lock of this node.
COUNT = "MATCH (h:Hot) SET h.count = h.count + 1 CREATE (:W:Counted {key: $key})"
UNKNOWN = "Neo.DatabaseError.Transaction.OutcomeUnknown"


class Application:
    """Six clients share one driver. Every second one gives its transactions request ids, and repeats them until they succeed."""

    def __init__(self, uri, database=None, client_count=6):
        self.database = database
        self.driver = neo4j.GraphDatabase.driver(uri, telemetry_disabled=True)
        self.successes = [[] for _ in range(client_count)]
        self.acknowledged, self.refused, self.errors = set(), set(), collections.Counter()
        self.keys, self.is_over = itertools.count(), threading.Event()
        self.threads = [
            threading.Thread(target=self.write, args=(number,), daemon=True) for number in range(client_count)
        ]
        for thread in self.threads:
            thread.start()

    def write(self, number):
        key = next(self.keys)
        while not self.is_over.wait(0.02):
            metadata = {"martlet.request_id": f"write-{key}"} if number % 2 else None
            try:
                query = neo4j.Query(COUNT if number >= 3 else CREATE, metadata)
                self.driver.execute_query(query, key=key, database_=self.database)
                self.acknowledged.add(key)
                self.successes[number].append(time.monotonic())
            except (neo4j.exceptions.Neo4jError, neo4j.exceptions.DriverError) as error:
                name = getattr(error, "code", None) or type(error).__name__
                self.errors[name] += 1
                if metadata:
                    continue
                if name not in (UNKNOWN, "IncompleteCommit"):
                    self.refused.add(key)
            key = next(self.keys)

    def have_written(self, since, count=1):
        return all(len(times) >= count and times[-count] > since for times in self.successes)

    def longest_pause(self, since):
        """The longest time in which one of the clients had no success, from `since` until now."""
        now = time.monotonic()
        moments = [[since, *(at for at in list(times) if at > since), now] for times in self.successes]
        return max(later - earlier for times in moments for earlier, later in itertools.pairwise(times))

    def stop(self):
        self.is_over.set()
        for thread in self.threads:
            thread.join(40)
        self.driver.close()

    def violations(self, client):
        """Compares what the clients were told with what a member has."""
        keys = collections.Counter(row[0] for row in client.cypher("MATCH (w:W) RETURN w.key").rows)
        ((count, counted),) = client.cypher("MATCH (h:Hot) RETURN h.count, COUNT { (:Counted) }").rows
        found = {
            "lost": self.acknowledged - keys.keys(),
            "doubled": [key for key, times in keys.items() if times > 1],
            "refused and applied": self.refused & keys.keys(),
        }
        texts = [f"{what}: {sorted(some)[:5]}" for what, some in found.items() if some]
        return texts + ([f"{counted} increments came to {count}"] if count != counted else [])
