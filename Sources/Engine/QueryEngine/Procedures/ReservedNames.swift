/// The built-in names with a namespace that an extension cannot take, in lower case: those of 0.4.0, but for APOC and GDS.
/// Commands and plans rely on what they mean.
///
/// Never add a name. A program may have an extension of that name already, and would no longer start.
enum ReservedNames {
    static let procedures: Set<Substring> = words(
        """
        db.awaitindex db.awaitindexes db.cdc.current db.cdc.earliest db.cdc.query db.checkpoint db.clearquerycaches
        db.constraints db.create.setnodevectorproperty db.create.setrelationshipvectorproperty
        db.create.setvectorproperty db.createindex db.createlabel db.createnodekey db.createproperty
        db.createrelationshiptype db.createuniquepropertyconstraint
        db.index.fulltext.awaiteventuallyconsistentindexrefresh db.index.fulltext.listavailableanalyzers
        db.index.fulltext.querynodes db.index.fulltext.queryrelationships db.index.vector.createnodeindex
        db.index.vector.querynodes db.index.vector.queryrelationships db.indexes db.info db.labels db.ping
        db.prepareforreplanning db.propertykeys db.relationshiptypes db.resampleindex db.resampleoutdatedindexes
        db.schema.nodetypeproperties db.schema.reltypeproperties db.schema.visualization db.stats.retrieve
        dbms.clientconfig dbms.cluster.overview dbms.cluster.role dbms.components dbms.functions dbms.info
        dbms.killconnection dbms.killconnections dbms.licenseagreementdetails dbms.listconfig dbms.listconnections
        dbms.listtransactions dbms.procedures dbms.queryjmx dbms.routing.getroutingtable
        dbms.security.showcurrentuser dbms.security.showmembers dbms.security.showrolecommands
        dbms.security.showroleprivileges dbms.security.showroles dbms.security.showusercommands
        dbms.security.showuserprivileges dbms.security.showusers dbms.security.showuserswithauth dbms.setconfigvalue
        dbms.showcurrentuser dbms.terminatetransactions dbms.upgrade dbms.upgradestatus martlet.cheapestpath
        martlet.fulltext.analyzers martlet.index.add martlet.index.create martlet.index.drop martlet.index.list
        martlet.index.remove martlet.listdatabases martlet.planoperators martlet.pullupdates martlet.setcapturemode
        martlet.slowqueries tx.getmetadata tx.setmetadata
        """)

    static let functions: Set<Substring> = words(
        """
        coll.distinct coll.flatten coll.indexof coll.insert coll.max coll.min coll.remove coll.sort date.realtime
        date.statement date.transaction date.truncate datetime.fromepoch datetime.fromepochmillis datetime.realtime
        datetime.statement datetime.transaction datetime.truncate db.namefromelementid duration.between
        duration.indays duration.inmonths duration.inseconds localdatetime.realtime localdatetime.statement
        localdatetime.transaction localdatetime.truncate localtime.realtime localtime.statement
        localtime.transaction localtime.truncate point.distance point.withinbbox time.realtime time.statement
        time.transaction time.truncate vector.similarity.cosine vector.similarity.euclidean
        """)

    private static func words(_ text: String) -> Set<Substring> { Set(text.split(whereSeparator: \.isWhitespace)) }
}
