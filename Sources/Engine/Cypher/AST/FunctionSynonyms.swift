/// The names that GQL has for functions of Cypher. The syntax tree has only Cypher's, so that every rule knows both.
enum FunctionSynonyms {
    /// Both in lower case.
    static let cypherNames: [String: String] = [
        "ceiling": "ceil",
        "collect_list": "collect",
        "duration_between": "duration.between",
        "ln": "log",
        "local_datetime": "localdatetime",
        "local_time": "localtime",
        "path_length": "length",
        "percentile_cont": "percentilecont",
        "percentile_disc": "percentiledisc",
        "stdev_pop": "stdevp",
        "stdev_samp": "stdev",
        "zoned_datetime": "datetime",
        "zoned_time": "time",
    ]
}
