"""Jobs: several workers take them from the database, and each has one worker."""

import datetime
import threading

import pytest
from neo4j import exceptions

PUT = "CREATE (j:_Job {id: $id}) SET j:QUEUED, j.kind = $kind, j.inputs = $inputs, j.created = $created RETURN j"
TAKE = """
MATCH (j:_Job:QUEUED)
WITH j LIMIT 1
CALL apoc.create.setLabels(j, $labels) YIELD node
CREATE (lock:_JobLock {job: j.id, worker: $worker})
RETURN j, lock
"""
GIVE_BACK = """
MATCH (lock:_JobLock {job: $id})
MATCH (j:_Job {id: $id})
CALL apoc.create.setLabels(j, $labels) YIELD node
SET j += $properties
DELETE lock
RETURN j, lock
"""


@pytest.fixture
def jobs(session):
    session.run("CREATE CONSTRAINT job_id IF NOT EXISTS FOR (j:_Job) REQUIRE (j.id) IS UNIQUE").consume()
    session.run("CREATE CONSTRAINT job_lock IF NOT EXISTS FOR (l:_JobLock) REQUIRE (l.job) IS UNIQUE").consume()
    for number in range(12):
        job = {
            "id": f"job-{number}",
            "kind": "import",
            "inputs": "{}",
            "created": datetime.datetime(2024, 1, number + 1),
        }
        session.run(PUT, job).consume()
    return session


def take(transaction, worker):
    return transaction.run(TAKE, labels=["_Job", "RUNNING"], worker=worker).single()


def give_back(transaction, id, state, **properties):
    return transaction.run(GIVE_BACK, id=id, labels=["_Job", state], properties=properties).single()


def count(session, state):
    return session.run(f"MATCH (j:_Job:{state}) RETURN count(j.id)").single()[0]


def test_a_job_is_put_once(jobs):
    with pytest.raises(exceptions.ConstraintError):
        jobs.run(PUT, id="job-1", kind="import", inputs="{}", created=None).consume()
    query = "MERGE (j:_Job {id: $id}) ON CREATE SET j += $properties, j:QUEUED RETURN j"
    made = [
        jobs.run(query, id=id, properties={"kind": "dump"}).consume().counters.nodes_created
        for id in ("job-1", "job-x", "job-x")
    ]
    assert made == [0, 1, 0]
    assert count(jobs, "QUEUED") == 13


def test_a_job_is_taken_and_done(jobs):
    taken = jobs.execute_write(take, "w")
    assert taken["j"].labels == {"_Job", "RUNNING"} and taken["lock"]["worker"] == "w"
    done = jobs.execute_write(give_back, taken["j"]["id"], "DONE", progress=1.0)
    assert done["j"].labels == {"_Job", "DONE"} and done["j"]["progress"] == 1.0
    assert (count(jobs, "QUEUED"), count(jobs, "RUNNING"), count(jobs, "DONE")) == (11, 0, 1)
    assert jobs.run("MATCH (l:_JobLock) RETURN count(l)").single()[0] == 0
    # Its lock is gone.
    assert jobs.execute_write(give_back, taken["j"]["id"], "DONE") is None


def test_a_job_goes_back_to_the_queue(jobs):
    taken = jobs.execute_write(take, "w")
    back = jobs.execute_write(give_back, taken["j"]["id"], "QUEUED", retries=1)
    assert back["j"].labels == {"_Job", "QUEUED"} and back["j"]["retries"] == 1
    assert count(jobs, "QUEUED") == 12


def test_each_job_has_one_worker(driver, jobs):
    done, failures = [], []

    def work(name):
        with driver.session() as session:
            while True:
                try:
                    taken = session.execute_write(take, name)
                    if taken is None:
                        return
                    done.append(taken["j"]["id"])
                    session.execute_write(give_back, taken["j"]["id"], "DONE")
                except exceptions.ConstraintError:
                    pass  # Another worker has it.
                except Exception as error:
                    failures.append(repr(error))
                    return

    workers = [threading.Thread(target=work, args=(f"w{number}",)) for number in range(4)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    assert failures == []
    assert sorted(done) == sorted(f"job-{number}" for number in range(12))
    assert count(jobs, "DONE") == 12


def test_errors_and_results(jobs):
    query = "MATCH (j:_Job {id: $id}) CREATE (e:_JobError $error)-[:_DURING]->(j) RETURN e"
    for number in range(2):
        error = {"title": f"error {number}", "at": datetime.datetime(2024, 1, 2, number)}
        assert jobs.run(query, id="job-1", error=error).single()["e"]["title"] == f"error {number}"
    found = jobs.run("MATCH (e:_JobError)-[:_DURING]->(j:_Job {id: 'job-1'}) RETURN e ORDER BY e.at DESC").value()
    assert [error["title"] for error in found] == ["error 1", "error 0"]
    query = "MATCH (j:_Job {id: $id}) MERGE (j)-[:_GAVE]->(r:_JobResult) ON CREATE SET r.result = $result RETURN r"
    assert [jobs.run(query, id="job-2", result=result).single()["r"]["result"] for result in ("1", "2")] == ["1", "1"]


def test_jobs_are_listed_by_state_and_time(jobs):
    for state in ("DONE", "FAILED"):
        jobs.execute_write(give_back, jobs.execute_write(take, "w")["j"]["id"], state)
    part = "MATCH (j:_Job:{}) WITH j ORDER BY j.created DESC RETURN j"
    listed = jobs.run(" UNION ".join(part.format(state) for state in ("QUEUED", "DONE", "FAILED"))).value()
    assert len(listed) == 12
    created = [job["created"] for job in listed if "QUEUED" in job.labels]
    assert len(created) == 10 and created == sorted(created, reverse=True)
