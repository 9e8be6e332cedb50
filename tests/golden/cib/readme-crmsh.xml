<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="13" num_updates="0" admin_epoch="0">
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
        <meta_attributes id="db-clone-meta_attributes">
          <nvpair name="promotable" value="true" id="db-clone-meta_attributes-promotable"/>
          <nvpair name="notify" value="true" id="db-clone-meta_attributes-notify"/>
          <nvpair name="interleave" value="true" id="db-clone-meta_attributes-interleave"/>
          <nvpair name="migration-threshold" value="25" id="db-clone-meta_attributes-migration-threshold"/>
          <nvpair name="failure-timeout" value="60s" id="db-clone-meta_attributes-failure-timeout"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="systole" type="mysql">
          <instance_attributes id="db-instance_attributes">
            <nvpair name="config" value="/etc/mysql/my.cnf" id="db-instance_attributes-config"/>
            <nvpair name="credentials" value="/etc/systole/credentials" id="db-instance_attributes-credentials"/>
            <nvpair name="additional_parameters" value="--bind-address=*" id="db-instance_attributes-additional_parameters"/>
          </instance_attributes>
          <operations>
            <op name="start" interval="0" timeout="120s" id="db-start-0"/>
            <op name="stop" interval="0" timeout="120s" id="db-stop-0"/>
            <op name="promote" interval="0" timeout="60s" id="db-promote-0"/>
            <op name="demote" interval="0" timeout="60s" id="db-demote-0"/>
            <op name="notify" interval="0" timeout="60s" id="db-notify-0"/>
            <op name="monitor" interval="1s" timeout="20s" role="Promoted" id="db-monitor-1s"/>
            <op name="monitor" interval="10s" timeout="20s" role="Promoted" id="db-monitor-10s"/>
            <op name="monitor" interval="2s" timeout="20s" role="Unpromoted" id="db-monitor-2s"/>
            <op name="monitor" interval="11s" timeout="20s" role="Unpromoted" id="db-monitor-11s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="vip-instance_attributes">
          <nvpair name="ip" value="10.0.0.50" id="vip-instance_attributes-ip"/>
          <nvpair name="cidr_netmask" value="24" id="vip-instance_attributes-cidr_netmask"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="5s" timeout="20s" id="vip-monitor-5s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="vip-with-primary" score="INFINITY" rsc="vip" with-rsc="db-clone" with-rsc-role="Promoted"/>
      <rsc_order id="vip-after-promotion" kind="Mandatory" symmetrical="false" first="db-clone" first-action="promote" then="vip" then-action="start"/>
      <rsc_order id="vip-after-demotion" kind="Optional" symmetrical="false" first="db-clone" first-action="demote" then="vip" then-action="stop"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc_defaults-meta_attributes">
        <nvpair id="rsc_defaults-meta_attributes-resource-stickiness" name="resource-stickiness" value="1"/>
      </meta_attributes>
      <meta_attributes id="rsc-options">
        <nvpair name="resource-stickiness" value="1" id="rsc-options-resource-stickiness"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
