/* address_agents.h - the resource agents that lead clients to a node, as XPath tests of a <primitive>. Distributions ship some of them
 * under other providers than heartbeat, so the type alone counts. */
#pragma once

#define TYPE_AMONG(types) "(@class='ocf' and contains(' " types " ', concat(' ', @type, ' ')))"

/* These have IPaddr2's parameters. */
#define IS_IPADDR2 "(@type='IPaddr2' or (@provider='systole' and @type='address'))"
/* These ask a provider for the address, and add it to an interface. */
#define ROUTING_AGENTS "aliyun-vpc-move-ip aws-vpc-move-ip gcp-vpc-move-ip gcp-vpc-move-route ocivip"
/* These only ask a provider or a name server, or answer a load balancer's probe. */
#define REMOTE_AGENTS "aws-vpc-route53 awseip awsvip azure-lb dnsupdate gcp-ilb gcp-vpc-move-vip openstack-floating-ip openstack-virtual-ip"

#define IS_PROVIDER_ADDRESS TYPE_AMONG(ROUTING_AGENTS " " REMOTE_AGENTS)
#define IS_LOCAL_ADDRESS "(" IS_IPADDR2 " or " TYPE_AMONG("IPaddr IPv6addr " ROUTING_AGENTS) ")"
#define IS_ADDRESS "(" IS_LOCAL_ADDRESS " or " IS_PROVIDER_ADDRESS ")"

/* Selects, below a primitive, the attribute with its address. alias_ip has a prefix length too, and the ip of aws-vpc-route53 may be a word. */
#define ADDRESS_VALUE                                                                                                               \
	"instance_attributes/nvpair[@name='ip' or @name='ipv6addr' or @name='secondary_private_ip' or @name='alias_ip' or "         \
	"@name='elastic_ip' or (@name='address' and not(../nvpair[@name='ip']))][not(../../@type='aws-vpc-route53' or ../../@type=" \
	"'dnsupdate')]/@value"
/* Likewise its interface. */
#define INTERFACE_VALUE "instance_attributes/nvpair[@name='nic' or @name='interface']/@value"
