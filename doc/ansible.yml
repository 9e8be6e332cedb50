# The cluster that `systole setup` makes, for Ansible's role ha_cluster (the collection fedora.linux_system_roles).
# To run it: ansible-playbook -i node1,node2,node3 -e @secrets.yml ansible.yml
# secrets.yml, made by ansible-vault, has hacluster_password, fencing_password, administration_password and replication_password.
# resource-agents-systole and the database server are to be installed before, and the server's own service disabled.
- hosts: all
  become: true
  tasks:
    - name: The credentials of the database's accounts, the same on all nodes
      no_log: true
      ansible.builtin.copy:
        dest: /etc/systole/credentials
        owner: root
        mode: "0600"
        content: |
          [administration]
          user=systole
          password={{ administration_password }}

          [replication]
          user=systole_repl
          password={{ replication_password }}

    - name: The cluster
      ansible.builtin.include_role:
        name: fedora.linux_system_roles.ha_cluster
      vars:
        ha_cluster_cluster_name: systole
        ha_cluster_hacluster_password: "{{ hacluster_password }}"
        ha_cluster_cluster_properties:
          - attrs:
              - {name: stonith-enabled, value: "true"}
              - {name: load-threshold, value: "10000%"}
              - {name: cluster-delay, value: "10s"}
              - {name: start-failure-is-fatal, value: "false"}
        ha_cluster_resource_defaults:
          meta_attrs:
            - attrs:
                - {name: resource-stickiness, value: "1"}
        ha_cluster_resource_primitives:
          # One for each node, or one for all
          - id: fence-node1
            agent: stonith:fence_ipmilan
            instance_attrs:
              - attrs:
                  - {name: ip, value: "10.0.0.101"}
                  - {name: pcmk_host_list, value: "node1"}
                  - {name: username, value: "admin"}
                  - {name: password, value: "{{ fencing_password }}"}
                  - {name: lanplus, value: "1"}
          - id: fence-node2
            agent: stonith:fence_ipmilan
            instance_attrs:
              - attrs:
                  - {name: ip, value: "10.0.0.102"}
                  - {name: pcmk_host_list, value: "node2"}
                  - {name: username, value: "admin"}
                  - {name: password, value: "{{ fencing_password }}"}
                  - {name: lanplus, value: "1"}
          - id: fence-node3
            agent: stonith:fence_ipmilan
            instance_attrs:
              - attrs:
                  - {name: ip, value: "10.0.0.103"}
                  - {name: pcmk_host_list, value: "node3"}
                  - {name: username, value: "admin"}
                  - {name: password, value: "{{ fencing_password }}"}
                  - {name: lanplus, value: "1"}
          - id: db
            agent: ocf:systole:mysql
            instance_attrs:
              - attrs:
                  - {name: credentials, value: "/etc/systole/credentials"}
                  - {name: additional_parameters, value: "--bind-address=*"}
            operations:
              - {action: monitor, attrs: [{name: interval, value: "1s"}, {name: timeout, value: "20s"}, {name: role, value: "Promoted"}]}
              - {action: monitor, attrs: [{name: interval, value: "10s"}, {name: timeout, value: "20s"}, {name: role, value: "Promoted"}]}
              - {action: monitor, attrs: [{name: interval, value: "2s"}, {name: timeout, value: "20s"}, {name: role, value: "Unpromoted"}]}
              - {action: monitor, attrs: [{name: interval, value: "11s"}, {name: timeout, value: "20s"}, {name: role, value: "Unpromoted"}]}
          - id: vip
            agent: ocf:heartbeat:IPaddr2
            instance_attrs:
              - attrs:
                  - {name: ip, value: "10.0.0.50"}
                  - {name: cidr_netmask, value: "24"}
            operations:
              - {action: monitor, attrs: [{name: interval, value: "5s"}, {name: timeout, value: "20s"}]}
        ha_cluster_resource_clones:
          - resource_id: db
            promotable: true
            meta_attrs:
              - attrs:
                  - {name: notify, value: "true"}
                  - {name: interleave, value: "true"}
                  - {name: migration-threshold, value: "25"}
                  - {name: failure-timeout, value: "60s"}
        ha_cluster_constraints_colocation:
          - resource_follower: {id: vip}
            resource_leader: {id: db-clone, role: Promoted}
        ha_cluster_constraints_order:
          - resource_first: {id: db-clone, action: promote}
            resource_then: {id: vip, action: start}
            options:
              - {name: symmetrical, value: "false"}
          - resource_first: {id: db-clone, action: demote}
            resource_then: {id: vip, action: stop}
            options:
              - {name: kind, value: "Optional"}
              - {name: symmetrical, value: "false"}
