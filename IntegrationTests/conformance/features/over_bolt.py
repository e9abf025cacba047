"""Queries through Neo4j's driver."""

import logging

import neo4j
import neo4j.graph
import neo4j.time
from verdicts import Failed

from . import temporal
from .results import Refused, Result
from .values import Node, Path, Relationship, Unreadable


class OverBolt:
    # The driver keeps only the whole minutes of an offset from UTC.
    loses_seconds_of_offsets = True

    def __init__(self, server):
        logging.getLogger("neo4j").setLevel(logging.CRITICAL)
        self.driver = neo4j.GraphDatabase.driver("bolt://" + server.bolt_address)
        self.session = self.driver.session()

    def run(self, query, parameters=None):
        try:
            result = self.session.run(neo4j.Query(query, timeout=60), parameters or {})
            columns = list(result.keys())
            return Result(columns, [converted(record.values()) for record in result])
        except neo4j.exceptions.Neo4jError as error:
            self.renew_session()
            raise Refused(error.code, error.message) from error
        except (neo4j.exceptions.DriverError, OSError) as error:
            self.renew_session()
            raise Failed(f"no answer: {error!r}") from error

    def renew_session(self):
        self.session.close()
        self.session = self.driver.session()

    def close(self):
        self.session.close()
        self.driver.close()


def converted(value):
    match value:
        case None | bool() | int() | float() | str():
            return value
        case neo4j.graph.Node():
            return Node(list(value.labels), converted(dict(value)), value.element_id)
        case neo4j.graph.Relationship():
            return Relationship(value.type, converted(dict(value)), value.element_id, value.start_node.element_id)
        case neo4j.graph.Path():
            return Path.through(converted(value.nodes), converted(value.relationships))
        # A duration is a tuple, too.
        case neo4j.time.Duration():
            return temporal.duration_text(value)
        case neo4j.time.DateTime():
            return temporal.datetime_text(value)
        case neo4j.time.Date():
            return temporal.date_text(value)
        case neo4j.time.Time():
            return temporal.time_text(value)
        case list() | tuple():
            return [converted(item) for item in value]
        case dict():
            return {key: converted(item) for key, item in value.items()}
    return Unreadable()
