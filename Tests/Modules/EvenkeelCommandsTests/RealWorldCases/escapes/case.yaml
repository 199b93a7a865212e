situation: A playbook from elsewhere has signs that clear the screen of a terminal and colour its lines.
runs:
  - run: evenkeel playbook show playbook.yaml
    says: [red]
    neverSays: ["\e", "\a"]
