import GRDB

extension DatabaseMigrator {
    /// Rejects files of other programs and of newer releases.
    func check(_ db: Database, applicationID: Int32, file: String) throws {
        let id = try Int32.fetchOne(db, sql: "PRAGMA application_id") ?? 0
        // Count the tables, to detect an empty file. Ignore the migrations table, which might be the only one after an
        // early crash.
        let others = "SELECT count(*) FROM sqlite_master WHERE tbl_name <> 'grdb_migrations'"
        let tables = try Int.fetchOne(db, sql: others) ?? 0
        guard id == applicationID || (id == 0 && tables == 0) else {
            throw HistoryDatabaseError.foreignFile(file: file)
        }
        if try hasBeenSuperseded(db) { throw HistoryDatabaseError.newerSchema(file: file) }
    }
}
