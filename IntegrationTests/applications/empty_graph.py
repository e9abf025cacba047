"""What tests begin with: a database that holds nothing."""


def empty(driver):
    """Removes constraints, indexes, nodes and relationships."""
    for kind, all in (("CONSTRAINT", "CONSTRAINTS"), ("INDEX", "INDEXES")):
        for record in driver.execute_query(f"SHOW {all} YIELD name RETURN name").records:
            driver.execute_query(f"DROP {kind} `{record['name']}` IF EXISTS")
    driver.execute_query("MATCH (n) DETACH DELETE n")
