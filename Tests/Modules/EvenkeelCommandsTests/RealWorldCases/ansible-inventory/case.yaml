situation: Whoever comes from Ansible has an inventory, not a list of hosts.
runs:
  - run: evenkeel exec --hosts-file names.ini -- true
    exit: 1
    says: ["names.ini:1: `[web]` is not a host name or address", "ansible all -i names.ini --list-hosts | tail -n +2 > hosts"]
  - run: evenkeel exec --hosts-file vars.ini -- true
    exit: 1
    says: ["vars.ini:1: `[all]` is not a host name or address", "ansible all -i vars.ini --list-hosts | tail -n +2 > hosts"]
  - run: evenkeel exec --hosts-file hosts.yaml -- true
    exit: 1
    says: ["hosts.yaml:1: `all:` is not a host name or address", "ansible all -i hosts.yaml --list-hosts | tail -n +2 > hosts"]
  - run: evenkeel exec --hosts-file list.csv -- true
    exit: 1
    says: ["list.csv:1: `host,role` is not a host name or address", "ansible all -i list.csv --list-hosts | tail -n +2 > hosts"]
