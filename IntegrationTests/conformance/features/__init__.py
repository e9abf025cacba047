"""Runs scenarios in Gherkin: those of openCypher's TCK, and Neo4j's own for Cypher 5."""
