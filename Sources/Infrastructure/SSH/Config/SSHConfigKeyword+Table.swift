extension SSHConfigValueType {
    private static let flag = SSHConfigValueType.choice(["yes", "no", "true", "false"])

    /// The value type of every ssh_config option up to OpenSSH 10. Includes the extra options of Debian's, Red Hat's
    /// and Apple's builds.
    static let table: [String: SSHConfigValueType] = {
        var table: [String: SSHConfigValueType] = [
            "port": .port, "proxycommand": .line, "knownhostscommand": .line, "localcommand": .line,
            "remotecommand": .line, "proxyjump": .servers, "userknownhostsfile": .names,
            "globalknownhostsfile": .names, "canonicaldomains": .names, "canonicalizepermittedcnames": .names,
            "sendenv": .words, "setenv": .words,
            "stricthostkeychecking": .choice(["yes", "no", "true", "false", "ask", "off", "accept-new"]),
            "canonicalizehostname": .choice(["yes", "no", "true", "false", "always"]),
            "addressfamily": .choice(["any", "inet", "inet6"]),
            "verifyhostkeydns": .choice(["yes", "no", "true", "false", "ask"]),
            "updatehostkeys": .choice(["yes", "no", "true", "false", "ask"]),
            "requesttty": .choice(["yes", "no", "true", "false", "force", "auto"]),
            "sessiontype": .choice(["none", "subsystem", "default"]),
            "controlmaster": .choice(["yes", "no", "true", "false", "auto", "ask", "autoask"]),
            "tunnel": .choice(["ethernet", "point-to-point", "yes", "no", "true", "false"]),
            "pubkeyauthentication": .choice(["yes", "no", "true", "false", "unbound", "host-bound"]),
        ]
        for keyword in flags { table[keyword] = flag }
        for keyword in singleWords { table[keyword] = .word }
        for keyword in numbers { table[keyword] = .number }
        for keyword in times { table[keyword] = .time }
        for keyword in unvalidated { table[keyword] = .anything }
        #if canImport(Darwin)
        table["usekeychain"] = flag
        #endif
        return table
    }()

    private static let flags = """
        forwardx11 forwardx11trusted gatewayports exitonforwardfailure passwordauthentication \
        kbdinteractiveauthentication challengeresponseauthentication skeyauthentication tisauthentication \
        dsaauthentication hostbasedauthentication gssapiauthentication gssapidelegatecredentials gssapikeyexchange \
        gssapitrustdns gssapirenewalforcesrekey batchmode checkhostip compression tcpkeepalive keepalive \
        nohostauthenticationforlocalhost clearallforwardings enablesshkeysign identitiesonly hashknownhosts \
        permitlocalcommand visualhostkey stdinnull forkafterauthentication proxyusefdpass canonicalizefallbacklocal \
        streamlocalbindunlink enableescapecommandline
        """.split(separator: " ").map(String.init)

    private static let singleWords = """
        hostname user identityfile identityfile2 certificatefile identityagent hostkeyalias bindaddress bindinterface \
        xauthlocation kbdinteractivedevices preferredauthentications pkcs11provider smartcarddevice \
        securitykeyprovider controlpath revokedhostkeys ignoreunknown fingerprinthash loglevel syslogfacility \
        escapechar streamlocalbindmask ciphers macs kexalgorithms hostkeyalgorithms casignaturealgorithms \
        hostbasedacceptedalgorithms hostbasedkeytypes pubkeyacceptedalgorithms pubkeyacceptedkeytypes \
        gssapiclientidentity gssapiserveridentity gssapikexalgorithms controlpersist tag
        """.split(separator: " ").map(String.init)

    private static let numbers = """
        connectionattempts numberofpasswordprompts serveralivecountmax canonicalizemaxdots requiredrsasize rsaminsize
        """.split(separator: " ").map(String.init)

    private static let times = ["connecttimeout", "forwardx11timeout", "serveraliveinterval"]

    private static let unvalidated = """
        forwardagent localforward remoteforward dynamicforward permitremoteopen addkeystoagent rekeylimit ipqos \
        logverbose tunneldevice protocol cipher fallbacktorsh globalknownhostsfile2 rhostsauthentication \
        userknownhostsfile2 useroaming usersh useprivilegedport afstokenpassing kerberosauthentication \
        kerberostgtpassing rsaauthentication rhostsrsaauthentication compressionlevel channeltimeout \
        obscurekeystroketiming refuseconnection versionaddendum warnweakcrypto
        """.split(separator: " ").map(String.init)

    /// Options that can change how `ssh` reaches a server, but that Evenkeel ignores.
    static let unsupportedKeywords: Set<String> = [
        "addressfamily", "bindinterface", "knownhostscommand", "pkcs11provider", "proxyusefdpass", "revokedhostkeys",
        "smartcarddevice",
    ]

    /// Values that turn an SSH option off. An unsupported option with such a value causes no warning.
    static let neutralValues: Set<String> = ["any", "no", "none", "false"]
}
