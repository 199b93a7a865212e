// The tables about findings and Kubernetes releases, and the scripts of the demo.
#include "embedded-files.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const EmbeddedText embedded_add_ons_json = (const unsigned char[]){
#embed "../../Core/KubernetesReleases/add-ons.json" suffix(, 0)
};
const EmbeddedText embedded_findings_json = (const unsigned char[]){
#embed "../../Core/PlanModel/findings.json" suffix(, 0)
};
const EmbeddedText embedded_kubernetes_json = (const unsigned char[]){
#embed "../../Core/KubernetesReleases/kubernetes.json" suffix(, 0)
};
const EmbeddedText embedded_hosts_sh = (const unsigned char[]){
#embed "../../Services/Simulation/Demo/Scripts/hosts.sh" suffix(, 0)
};
const EmbeddedText embedded_machine_sh = (const unsigned char[]){
#embed "../../Services/Simulation/Demo/Scripts/machine.sh" suffix(, 0)
};
const EmbeddedText embedded_stand_in_sh = (const unsigned char[]){
#embed "../../Services/Simulation/Demo/Scripts/stand-in.sh" suffix(, 0)
};
const EmbeddedText embedded_swarm_sh = (const unsigned char[]){
#embed "../../Services/Simulation/Demo/Scripts/swarm.sh" suffix(, 0)
};
const EmbeddedText embedded_tour_sh = (const unsigned char[]){
#embed "../../Services/Simulation/Demo/Scripts/tour.sh" suffix(, 0)
};
const EmbeddedText embedded_waiting_sh = (const unsigned char[]){
#embed "../../Services/Simulation/Demo/Scripts/waiting.sh" suffix(, 0)
};
