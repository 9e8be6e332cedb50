<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="12" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-load-threshold" name="load-threshold" value="10000%"/>
        <nvpair id="cib-bootstrap-options-cluster-delay" name="cluster-delay" value="10s"/>
        <nvpair id="cib-bootstrap-options-start-failure-is-fat" name="start-failure-is-fatal" value="false"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2"/>
      <node id="3" uname="node3"/>
    </nodes>
    <resources>
      <primitive id="fence-node1" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-node1-instance_attributes">
          <nvpair id="fence-node1-instance_attributes-ip" name="ip" value="10.0.0.101"/>
          <nvpair id="fence-node1-instance_attributes-lanplus" name="lanplus" value="1"/>
          <nvpair id="fence-node1-instance_attributes-password" name="password" value="secret"/>
          <nvpair id="fence-node1-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="node1"/>
          <nvpair id="fence-node1-instance_attributes-username" name="username" value="admin"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="fence-node1-monitor-interval-60s"/>
        </operations>
      </primitive>
      <primitive id="fence-node2" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-node2-instance_attributes">
          <nvpair id="fence-node2-instance_attributes-ip" name="ip" value="10.0.0.102"/>
          <nvpair id="fence-node2-instance_attributes-lanplus" name="lanplus" value="1"/>
          <nvpair id="fence-node2-instance_attributes-password" name="password" value="secret"/>
          <nvpair id="fence-node2-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="node2"/>
          <nvpair id="fence-node2-instance_attributes-username" name="username" value="admin"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="fence-node2-monitor-interval-60s"/>
        </operations>
      </primitive>
      <primitive id="fence-node3" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-node3-instance_attributes">
          <nvpair id="fence-node3-instance_attributes-ip" name="ip" value="10.0.0.103"/>
          <nvpair id="fence-node3-instance_attributes-lanplus" name="lanplus" value="1"/>
          <nvpair id="fence-node3-instance_attributes-password" name="password" value="secret"/>
          <nvpair id="fence-node3-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="node3"/>
          <nvpair id="fence-node3-instance_attributes-username" name="username" value="admin"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="fence-node3-monitor-interval-60s"/>
        </operations>
      </primitive>
      <clone id="db-clone">
        <primitive id="db" class="ocf" type="mysql" provider="systole">
          <instance_attributes id="db-instance_attributes">
            <nvpair id="db-instance_attributes-additional_parameters" name="additional_parameters" value="--bind-address=*"/>
            <nvpair id="db-instance_attributes-config" name="config" value="/etc/mysql/my.cnf"/>
            <nvpair id="db-instance_attributes-credentials" name="credentials" value="/etc/systole/credentials"/>
          </instance_attributes>
          <operations>
            <op name="demote" interval="0s" timeout="60s" id="db-demote-interval-0s"/>
            <op name="monitor" interval="1s" timeout="20s" role="Promoted" id="db-monitor-interval-1s"/>
            <op name="monitor" interval="10s" timeout="20s" role="Promoted" id="db-monitor-interval-10s"/>
            <op name="monitor" interval="2s" timeout="20s" role="Unpromoted" id="db-monitor-interval-2s"/>
            <op name="monitor" interval="11s" timeout="20s" role="Unpromoted" id="db-monitor-interval-11s"/>
            <op name="notify" interval="0s" timeout="60s" id="db-notify-interval-0s"/>
            <op name="promote" interval="0s" timeout="60s" id="db-promote-interval-0s"/>
            <op name="reload-agent" interval="0s" timeout="20s" id="db-reload-agent-interval-0s"/>
            <op name="start" interval="0s" timeout="120s" id="db-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="120s" id="db-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="db-clone-meta_attributes">
          <nvpair id="db-clone-meta_attributes-promotable" name="promotable" value="true"/>
          <nvpair id="db-clone-meta_attributes-notify" name="notify" value="true"/>
          <nvpair id="db-clone-meta_attributes-interleave" name="interleave" value="true"/>
          <nvpair id="db-clone-meta_attributes-migration-threshold" name="migration-threshold" value="25"/>
          <nvpair id="db-clone-meta_attributes-failure-timeout" name="failure-timeout" value="60s"/>
        </meta_attributes>
      </clone>
      <primitive id="vip" class="ocf" type="IPaddr2" provider="heartbeat">
        <instance_attributes id="vip-instance_attributes">
          <nvpair id="vip-instance_attributes-cidr_netmask" name="cidr_netmask" value="24"/>
          <nvpair id="vip-instance_attributes-ip" name="ip" value="10.0.0.50"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="20s" id="vip-monitor-interval-10s"/>
          <op name="start" interval="0s" timeout="20s" id="vip-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="vip-stop-interval-0s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation rsc="vip" with-rsc="db-clone" score="INFINITY" rsc-role="Started" with-rsc-role="Promoted" id="colocation-vip-db-clone-INFINITY"/>
      <rsc_order first="db-clone" then="vip" first-action="promote" then-action="start" symmetrical="false" id="order-db-clone-vip-mandatory"/>
      <rsc_order first="db-clone" then="vip" kind="Optional" first-action="demote" then-action="stop" symmetrical="false" id="order-db-clone-vip-Optional"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc_defaults-meta_attributes">
        <nvpair id="rsc_defaults-meta_attributes-resource-stickiness" name="resource-stickiness" value="1"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
