/// Returns the Kubernetes-specific terms that occur in these user-facing texts.
package func kubernetesWords(in texts: [String]) -> Set<String> {
    let known: Set<String> = [
        "Deployment", "DaemonSet", "PDB", "PDBs", "StatefulSet", "affinity", "cordoned", "emptyDir", "kubectl",
        "kubelet",
        "maxUnavailable", "pod", "pods", "unhealthyPodEvictionPolicy",
    ]
    return Set(texts.flatMap { $0.split { !$0.isLetter }.map(String.init) }).intersection(known)
}
