"""Turns Spark's filters into Cypher. It needs PySpark 4.1.

Spark keeps one reader for each `load`, with the filters of the last query that had any. A later query on the same data frame
then misses rows, and Python is not asked again. So this reader is used only on request.
"""

from __future__ import annotations

import datetime
from collections.abc import Iterable
from typing import Any

from pyspark.sql import datasource, types

from .reader import Reader

_OPERATORS: dict[type[datasource.Filter], str] = {
    datasource.EqualTo: "=",
    datasource.GreaterThan: ">",
    datasource.GreaterThanOrEqual: ">=",
    datasource.LessThan: "<",
    datasource.LessThanOrEqual: "<=",
    datasource.In: "IN",
    datasource.StringStartsWith: "STARTS WITH",
    datasource.StringEndsWith: "ENDS WITH",
    datasource.StringContains: "CONTAINS",
}
# The types whose values Cypher compares as Spark does, NaN aside.
_COMPARED: dict[types.DataType, type] = {
    types.BooleanType(): bool,
    types.LongType(): int,
    types.IntegerType(): int,
    types.DoubleType(): float,
    types.StringType(): str,
    types.DateType(): datetime.date,
}


class FilteringReader(Reader):
    def pushFilters(self, filters: list[datasource.Filter]) -> Iterable[datasource.Filter]:
        unsupported = []
        for one in filters:
            if condition := self._condition(one):
                self._conditions.append(condition)
            else:
                unsupported.append(one)
        return unsupported

    def _condition(self, one: Any) -> str | None:
        """None for a filter that Spark must apply."""
        if isinstance(one, datasource.Not):
            inner = self._condition(one.child)
            return inner and f"NOT ({inner})"
        if len(one.attribute) != 1 or one.attribute[0] not in self._schema.names:
            return None
        field = self._schema[one.attribute[0]]
        column = self._expression(field)
        if isinstance(one, (datasource.IsNull, datasource.IsNotNull)):
            return f"{column} IS {'NULL' if isinstance(one, datasource.IsNull) else 'NOT NULL'}"
        values = one.value if isinstance(one, datasource.In) else [getattr(one, "value", None)]
        kind = _COMPARED.get(field.dataType)
        if type(one) not in _OPERATORS or any(type(value) is not kind or value != value for value in values):
            return None
        name = f"filter{len(self._parameters)}"
        self._parameters[name] = one.value
        condition = f"{column} {_OPERATORS[type(one)]} ${name}"
        # For Spark NaN is the greatest number.
        is_lower_bound = isinstance(one, (datasource.GreaterThan, datasource.GreaterThanOrEqual))
        return f"({condition} OR isNaN({column}))" if kind is float and is_lower_bound else condition
