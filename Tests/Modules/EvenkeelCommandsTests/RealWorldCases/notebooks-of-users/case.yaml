source: "jupyterhub/mybinder.org-deploy#511"
situation: "Notebooks without an owner end when their users leave, but new users keep coming to an open node."
runs:
  - run: evenkeel plan maintenance --snapshot cluster.json.gz --output json
    planned: ["w-4"]
    says: ["evenkeel cordon"]
