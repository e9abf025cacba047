"""Datashare's own code for projects, migrations and tasks, as ICIJ publishes it, with two projects."""

import asyncio
import datetime
import os

import neo4j
from icij_common.neo4j.migrate import Migration, init_project, migrate_db_schemas, retrieve_projects
from icij_common.neo4j.projects import add_project_support_migration_tx, create_project_registry_db
from icij_worker import Task, TaskStatus
from icij_worker.task_manager.neo4j import Neo4JTaskManager, add_support_for_async_task_tx
from icij_worker.worker.neo4j import _acknowledge_task_tx, _consume_task_tx

PROJECTS = ["first-inquiry", "second-inquiry"]
MIGRATIONS = [
    Migration(version="0.1.0", label="projects", migration_fn=add_project_support_migration_tx),
    Migration(version="0.2.0", label="tasks", migration_fn=add_support_for_async_task_tx),
]
PATIENCE = {"timeout_s": 60, "throttle_s": 0.1}


async def use_two_projects(driver):
    await create_project_registry_db(driver)
    existed = [await init_project(driver, project, MIGRATIONS, **PATIENCE) for project in PROJECTS * 2]
    assert existed == [False, False, True, True]
    await migrate_db_schemas(driver, MIGRATIONS, **PATIENCE)
    assert {project.name for project in await retrieve_projects(driver)} >= set(PROJECTS)

    manager = Neo4JTaskManager(driver, max_queue_size=10)
    for project in PROJECTS:
        await manager.enqueue(
            Task.create(task_id="import", task_ype="full_import", task_inputs={"of": project}), project
        )
    async with driver.session(database=PROJECTS[0]) as session:
        taken = await session.execute_write(_consume_task_tx, worker_id="worker")
        now = datetime.datetime.now()
        await session.execute_write(_acknowledge_task_tx, task_id=taken.id, worker_id="worker", completed_at=now)
    tasks = [await manager.get_tasks(project) for project in PROJECTS]
    assert [[(task.inputs["of"], task.status) for task in own] for own in tasks] == [
        [(PROJECTS[0], TaskStatus.DONE)],
        [(PROJECTS[1], TaskStatus.QUEUED)],
    ]
    assert (await driver.execute_query("MATCH (n) RETURN n")).records == []


def test_two_projects_are_migrated_and_keep_their_tasks_apart():
    async def main():
        address = "neo4j://" + os.environ["MARTLET_BOLT"]
        async with neo4j.AsyncGraphDatabase.driver(address, auth=("neo4j", "password")) as driver:
            await use_two_projects(driver)

    asyncio.run(main())
