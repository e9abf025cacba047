"""The API of neo4j-embedded, as chapters 9 and 19 of the Neo4j 1.8 manual describe it, without traversals."""

from .database import GraphDatabase
from .entities import Node, Path, Relationship

__all__ = ["GraphDatabase", "Node", "Path", "Relationship"]
