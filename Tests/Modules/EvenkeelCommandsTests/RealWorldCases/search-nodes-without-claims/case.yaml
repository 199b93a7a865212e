situation: >-
  Three members of Solr have no claims. Their index is lost, and their read-only libraries are not. Keycloak beside
  them only gets a writable copy of a folder of its image.
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    exit: 3
    blocked: ["w-1", "w-2", "w-3"]
    says: ["find/solr will lose the data in /var/solr/data,"]
    neverSays: ["lib,"]
  - run: >-
      evenkeel plan maintenance --snapshot cluster.json.gz --waive 'empty-directory find/solr until 2099-01-01:
      reindexed' --output json
    planned: ["w-1", "w-2", "w-3"]
