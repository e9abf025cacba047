"""A data source for PySpark 4.

martlet.spark.register(spark)
people = spark.read.format("martlet").load(url="neo4j://host:7687", label="Person")
"""

from __future__ import annotations

from .._library import optional

optional("pyspark.sql.datasource", "spark")

from pyspark.sql import SparkSession  # noqa: E402
from pyspark.sql.datasource import DataSource  # noqa: E402
from pyspark.sql.types import StructType  # noqa: E402

from .options import Options  # noqa: E402
from .reader import Reader  # noqa: E402
from .schema import infer_schema  # noqa: E402
from .writer import Writer  # noqa: E402

__all__ = ["MartletDataSource", "register"]


class MartletDataSource(DataSource):
    @classmethod
    def name(cls) -> str:
        return "martlet"

    def schema(self) -> StructType:
        return infer_schema(Options(self.options))

    def reader(self, schema: StructType) -> Reader:
        options = Options(self.options)
        if not options.pushes_filters:
            return Reader(options, schema)
        if not hasattr(Reader, "pushFilters"):
            raise ValueError("the option 'push.filters' needs PySpark 4.1 or later: use the option 'where'")
        from .pushdown import FilteringReader

        return FilteringReader(options, schema)

    def writer(self, schema: StructType, overwrite: bool) -> Writer:
        if overwrite:
            raise ValueError("martlet writes by key and removes nothing: use mode('append')")
        return Writer(Options(self.options), schema)


def register(spark: SparkSession) -> None:
    """Makes `format("martlet")` known, and lets Spark push filters to a source that asks for them."""
    spark.conf.set("spark.sql.python.filterPushdown.enabled", "true")
    spark.dataSource.register(MartletDataSource)
