extension ReportLanguage {
    /// Translates the name of a step of the built-in playbooks. Any other name stays as it is.
    package func stepName(_ name: String) -> String { self == .en ? name : Self.koreanStepNames[name] ?? name }

    static let koreanStepNames: [String: String] = [
        "back up k0s": "k0s 백업", "back up the certificates": "인증서 백업", "bring images": "이미지 준비",
        "bring the bundle": "번들 준비", "bring the files": "파일 준비", "bring the images": "이미지 준비",
        "bring the package": "패키지 준비", "bring the packages": "패키지 준비", "fetch Docker": "Docker 다운로드",
        "fetch updates": "업데이트 다운로드", "gather facts and download": "정보 수집과 다운로드", "install Docker": "Docker 설치",
        "install containerd": "containerd 설치", "install kubeadm": "kubeadm 설치",
        "install kubelet and kubectl": "kubelet과 kubectl 설치", "install updates": "업데이트 설치", "join": "클러스터 조인",
        "leave etcd": "etcd 탈퇴", "pull images": "이미지 다운로드", "pull the installer": "설치 이미지 다운로드", "reboot": "재부팅",
        "renew the certificates and restart the control plane": "인증서 갱신과 컨트롤 플레인 재시작", "replace etcd": "etcd 교체",
        "replace kubeadm": "kubeadm 교체", "replace kubelet and kubectl": "kubelet과 kubectl 교체",
        "replace the binary": "실행 파일 교체", "replace the files": "파일 교체", "reset": "초기화", "restart Docker": "Docker 재시작",
        "restart RKE2": "RKE2 재시작", "restart containerd": "containerd 재시작", "restart k0s": "k0s 재시작",
        "restart k3s": "k3s 재시작", "restart kubelet": "kubelet 재시작",
        "say how the control plane behaves": "컨트롤 플레인의 동작 버전 지정", "send the packages": "패키지 전송",
        "take a snapshot of the datastore": "데이터스토어 스냅샷", "take an etcd snapshot": "etcd 스냅샷",
        "upgrade Talos": "Talos 업그레이드", "upgrade kube-proxy and the other manifests": "kube-proxy와 그 밖의 매니페스트 업그레이드",
        "upgrade the API server": "API 서버 업그레이드", "upgrade the Helm release if it is due": "필요한 경우 Helm 릴리스 업그레이드",
        "upgrade the applications": "애플리케이션 업그레이드", "upgrade the control plane": "컨트롤 플레인 업그레이드",
        "upgrade the controller manager": "컨트롤러 매니저 업그레이드", "upgrade the kubelet": "kubelet 업그레이드",
        "upgrade the kubelet's settings": "kubelet 설정 업그레이드", "upgrade the network plugin": "네트워크 플러그인 업그레이드",
        "upgrade the scheduler": "스케줄러 업그레이드", "wait until the old Node is NotReady": "기존 Node가 NotReady가 될 때까지 대기",
        "archive is there and whole": "아카이브 확인", "binary is there and whole": "실행 파일 확인",
        "dry run of the upgrade": "업그레이드 모의 실행", "etcd counts on this node": "etcd 멤버 확인",
        "keep what the node joined with": "조인 설정 보관", "reach etcd": "etcd 연결 확인", "reach the datastore": "데이터스토어 연결 확인",
        "run Kubespray": "Kubespray 실행", "run the Ansible playbook": "Ansible 플레이북 실행",
        "the kubelet's flags can be kept": "kubelet 플래그 유지 확인", "the secrets are valid": "시크릿 유효성 확인",
    ]
}
