-- The checksums of the migrations that 0.3.0 has applied.

CREATE SCHEMA gossip;
CREATE TABLE gossip.schema_version (part, version, oldest, sum) AS VALUES
	('gossip', 1, 1, '3047133695fb537aa0b6e635e5973458d650260721bdf44ee23a76900662b588'),
	('gossip', 2, 1, 'ee8c2d11ec462c8192857a9072797976479317fde8aeef117d1ebe0d65ed6966'),
	('gossip', 3, 1, 'd7239b297f7dde47eb36767c98f3f2cf614ecc4135002ab2564455f1df5b250a'),
	('gossip', 4, 1, '21b3af28ad3488314a52a87c1debb042ac2d73dc571553d2910c594c3dfe45ae'),
	('lease', 1, 1, '604f73b84f90f5b89c3e48c48d3c16f88aa4e719a69b3cf718f09f3887313415');

CREATE SCHEMA poet;
CREATE TABLE poet.schema_version (part, version, oldest, sum) AS VALUES
	('lease', 1, 1, '604f73b84f90f5b89c3e48c48d3c16f88aa4e719a69b3cf718f09f3887313415'),
	('poet', 1, 1, 'b310eb3fb064241e0acb644b4407f82051e688ce54b0179156b3bb82fcda2d8d'),
	('poet', 2, 1, '7b51b278e14f544c698fb466c655d8cb0b21ee39a8bc60a785a5b492e0a4c323'),
	('poet', 3, 1, '4eb45dc9bad35e390b31f95e862eae88e8b05067b27ad0d6d83f7011502961a0');

CREATE SCHEMA activation;
CREATE TABLE activation.schema_version (part, version, oldest, sum) AS VALUES
	('activation', 1, 1, 'b4fc988776e5b63772a54ef10f5077dfd83d62998cb3ab7e76b7e2e0b93a0ead'),
	('activation', 2, 1, '16df5744ef5a117c65478fc625d177b20a086d568d334e72012249f1507721e2'),
	('activation', 3, 1, 'ccc134db20cc14611d7b85edb21c025c4486c8b4982b8003f75bc5c454b290bc'),
	('activation', 4, 1, '7a585bdc2b93792221dbd93719ccf8d4b8d63e83a72cdd3606e6e41a571f8171'),
	('activation', 5, 1, 'eff73fe835664a58e40a3ccf27587007eef4f48aca66491562f64d410807c238'),
	('activation', 6, 1, '685b704fe4005be9e5547f155cb65c0ecbcc4bfa9f93eb2700821a7a4ac5066c'),
	('activation', 7, 7, '4b977a2d05e6a2469df0a20f9571b7f00b382f334f6c9ec9f4147cb9c3433929'),
	('activation', 8, 8, '45055a22d8f05879a633ceaf58108ec6a9d97aac8dda8e90a676aa122c8c21c3'),
	('activation', 9, 8, '877e4493dff8521741d54dab539aa5d874e09e4a60af85e27f7450c39e0b20e0'),
	('activation', 10, 8, '27af58618952416af6515ed8942e046bb0fab4af2f85330ab882726abecccfd5'),
	('activation', 11, 8, 'd67001e46ecc12cee13b1cb1d8e1be113604b01fa097a0bae9b658ce92867711'),
	('activation', 12, 8, '2bf08bfc111f401817d50de0bd2c6685c3151ef8f2b51bb22d6b1cf781c0d592'),
	('activation', 13, 8, 'ae5dea77c7d46768793aa693f505edf35223e33b1e1aea39a63a7ef6a72383b3'),
	('lease', 1, 1, '604f73b84f90f5b89c3e48c48d3c16f88aa4e719a69b3cf718f09f3887313415'),
	('outbox', 1, 1, '99cc48170f435b75350ff72a44aeecd73dc1ab3ab1fe8eb4c90d4e8677997c3b'),
	('outbox', 2, 1, '5c8e2844b5acd9bb77fd19086409328ad014dbca819eab4024870b15ba29910d');

CREATE SCHEMA state;
CREATE TABLE state.schema_version (part, version, oldest, sum) AS VALUES
	('lease', 1, 1, '604f73b84f90f5b89c3e48c48d3c16f88aa4e719a69b3cf718f09f3887313415'),
	('lists', 1, 1, '2a14cb947f338a8b5ecd33a47db915e20b9118ec557a60707edc141eee00e494'),
	('outbox', 1, 1, '99cc48170f435b75350ff72a44aeecd73dc1ab3ab1fe8eb4c90d4e8677997c3b'),
	('outbox', 2, 1, '5c8e2844b5acd9bb77fd19086409328ad014dbca819eab4024870b15ba29910d'),
	('state', 1, 1, 'a9352cb3b740b0e7b6253cf0015e9de189efcf4e17d0423d66cb1c9c8b0ef022'),
	('state', 2, 1, '1a823803b5e895d8c5bd43c36be6a10cd69971722d85551d8bd1377078d02649'),
	('state', 3, 1, 'fb8a8d01c150f737c4ecf357bdd4c72188153049eebdb5f358f90372429f9aea');

CREATE SCHEMA consensus;
CREATE TABLE consensus.schema_version (part, version, oldest, sum) AS VALUES
	('consensus', 1, 1, '89dbf7bfcf5634f71685c02a5bf5462f90de196110367f58ee257afbbea58747'),
	('consensus', 2, 1, '8830d99abb037a6a8fdf6b5be6b3daccafcd2bfee2f7a9886084d9e07f75e38b'),
	('lease', 1, 1, '604f73b84f90f5b89c3e48c48d3c16f88aa4e719a69b3cf718f09f3887313415'),
	('outbox', 1, 1, '99cc48170f435b75350ff72a44aeecd73dc1ab3ab1fe8eb4c90d4e8677997c3b'),
	('outbox', 2, 1, '5c8e2844b5acd9bb77fd19086409328ad014dbca819eab4024870b15ba29910d');

CREATE SCHEMA bootstrap;
CREATE TABLE bootstrap.schema_version (part, version, oldest, sum) AS VALUES
	('bootstrap', 1, 1, '46fa32e5e55b5a473619fba8bf0c80614a35ea5baed7674df90c85f0ae93597e');
