source: "jupyterhub/mybinder.org-deploy#511"
situation: "Notebooks without an owner end when their users leave, but new users keep coming to an open node."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    planned: ["w-4"]
    says: ["--jobs wait:30m"]
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --jobs wait:2h --output json
    planned: ["w-1", "w-2", "w-3", "w-4"]
    says: ["never evicts it"]
