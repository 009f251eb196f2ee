PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE IF NOT EXISTS "effects" (
    "Id" INTEGER NOT NULL CONSTRAINT "PK_effects" PRIMARY KEY AUTOINCREMENT,
    "Work" TEXT NOT NULL,
    "Tick" TEXT NULL,
    "Token" INTEGER NOT NULL,
    "Replica" TEXT NOT NULL
);
INSERT INTO effects VALUES(1,'prepare',NULL,0,'faulty');
INSERT INTO effects VALUES(2,'seed',NULL,22126765485886,'faulty');
INSERT INTO effects VALUES(3,'relay',NULL,22126765500313,'faulty');
INSERT INTO effects VALUES(4,'rent:south','2026-03-11 00:00:00+00:00',22126765514961,'faulty');
INSERT INTO effects VALUES(5,'billing','2026-03-11 00:00:00+00:00',22126765515194,'faulty');
INSERT INTO effects VALUES(6,'imports:north',NULL,1799104455149,'faulty');
INSERT INTO effects VALUES(7,'imports:south',NULL,1799104455149,'faulty');
INSERT INTO effects VALUES(8,'report','2026-03-11 00:00:00+00:00',22126765514956,'faulty');
INSERT INTO effects VALUES(9,'rent:north','2026-03-11 00:00:00+00:00',22126765515181,'faulty');
INSERT INTO effects VALUES(10,'relay',NULL,22126765588030,'faulty');
INSERT INTO effects VALUES(11,'report','2026-03-14 00:00:00+00:00',22126765588310,'faulty');
INSERT INTO effects VALUES(12,'imports:north',NULL,1799104455903,'faulty');
INSERT INTO effects VALUES(13,'imports:south',NULL,1799104455903,'faulty');
INSERT INTO effects VALUES(14,'rent:north','2026-03-14 00:00:00+00:00',22126765588285,'faulty');
INSERT INTO effects VALUES(15,'billing','2026-03-14 00:00:00+00:00',22126765588321,'faulty');
INSERT INTO effects VALUES(16,'rent:south','2026-03-14 00:00:00+00:00',22126765588269,'faulty');
CREATE TABLE tenure_fence_position (scope TEXT, kind TEXT, number INTEGER NOT NULL, PRIMARY KEY (scope, kind));
INSERT INTO tenure_fence_position VALUES('office.startup.seed','v.6b86b273ff34fc',1);
INSERT INTO tenure_fence_position VALUES('rent%3Asouth','tick',1773446400000);
INSERT INTO tenure_fence_position VALUES('rent%3Asouth','transaction',5724198666555889911);
INSERT INTO tenure_fence_position VALUES('rent%3Asouth','ledger',65442860236801027);
INSERT INTO tenure_fence_position VALUES('rent%3Asouth','ledger.0',-497084774400007);
INSERT INTO tenure_fence_position VALUES('rent%3Asouth','ledger.1',14185497600000);
INSERT INTO tenure_fence_position VALUES('billing','tick',1773446400000);
INSERT INTO tenure_fence_position VALUES('billing','transaction',2209048738200690116);
INSERT INTO tenure_fence_position VALUES('billing','ledger',65442860236801027);
INSERT INTO tenure_fence_position VALUES('billing','ledger.0',-497084774400007);
INSERT INTO tenure_fence_position VALUES('billing','ledger.1',14185497600000);
INSERT INTO tenure_fence_position VALUES('rent%3Anorth','tick',1773446400000);
INSERT INTO tenure_fence_position VALUES('rent%3Anorth','transaction',2303254200782613288);
INSERT INTO tenure_fence_position VALUES('rent%3Anorth','ledger',65442860236801027);
INSERT INTO tenure_fence_position VALUES('rent%3Anorth','ledger.0',-497084774400007);
INSERT INTO tenure_fence_position VALUES('rent%3Anorth','ledger.1',14185497600000);
INSERT INTO tenure_fence_position VALUES('rent%3Anorth','ledger.2',14187571200000);
INSERT INTO tenure_fence_position VALUES('billing','ledger.2',14187571200000);
INSERT INTO tenure_fence_position VALUES('rent%3Asouth','ledger.2',14187571200000);
CREATE TABLE tenure_fence_log (scope TEXT, number INTEGER, content BLOB NOT NULL, PRIMARY KEY (scope, number));
CREATE TABLE tenure_fence (scope TEXT PRIMARY KEY, format INTEGER NOT NULL, number INTEGER NOT NULL, token TEXT);
INSERT INTO tenure_fence VALUES('office.startup.seed',1,22126765485886,'office.startup.seed#22126765485886@faulty');
INSERT INTO tenure_fence VALUES('office#office.startup.seed',1,0,NULL);
INSERT INTO tenure_fence VALUES('relay',1,22126765588030,'relay#22126765588030@faulty');
INSERT INTO tenure_fence VALUES('rent%3Asouth',1,22126765588269,'rent%3Asouth#22126765588269@faulty');
INSERT INTO tenure_fence VALUES('office',1,0,NULL);
INSERT INTO tenure_fence VALUES('office#rent%3Asouth',1,0,NULL);
INSERT INTO tenure_fence VALUES('report',1,22126765588310,'report#22126765588310@faulty');
INSERT INTO tenure_fence VALUES('office#report',1,0,NULL);
INSERT INTO tenure_fence VALUES('rent%3Anorth',1,22126765588285,'rent%3Anorth#22126765588285@faulty');
INSERT INTO tenure_fence VALUES('office#rent%3Anorth',1,0,NULL);
INSERT INTO tenure_fence VALUES('billing',1,22126765588321,'billing#22126765588321@faulty');
INSERT INTO tenure_fence VALUES('office#billing',1,0,NULL);
INSERT INTO tenure_fence VALUES('imports/',1,0,NULL);
INSERT INTO tenure_fence VALUES('imports%2Fnorth',1,1799104455903,'imports%2Fnorth#1799104455903@faulty');
INSERT INTO tenure_fence VALUES('imports%2Fsouth',1,1799104455903,'imports%2Fsouth#1799104455903@faulty');
INSERT INTO tenure_fence VALUES('export',1,22126765588267,'export#22126765588267@faulty');
INSERT INTO tenure_fence VALUES('office#export',1,0,NULL);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('effects',16);
COMMIT;
