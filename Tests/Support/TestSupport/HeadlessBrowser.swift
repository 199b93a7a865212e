package import Foundation

/// A headless Chromium that tests control through the DevTools protocol, one message at a time.
package final class HeadlessBrowser {
    package struct BrowserError: Error, CustomStringConvertible {
        package var description: String
    }

    package static let program = "/usr/bin/chromium"
    /// True in the slow test `programs`, which installs the browser and the fonts that the golden screenshots need.
    package static let isEnabled = ProcessInfo.processInfo.environment["EVENKEEL_PROGRAMS"] == "1"

    /// The console messages and errors of the page. `requests` has the URLs that the page requested.
    package private(set) var consoleMessages: [String] = []
    package private(set) var requests: [String] = []

    private let process = Process()
    private let (commandPipe, responsePipe) = (Pipe(), Pipe())
    private let folder = FileManager.default.temporaryDirectory.appending(path: "evenkeel-browser-\(UUID().uuidString)")
    private var unread = Data()
    private var lastID = 0
    private var session: String?
    private var receivedEvents: Set<String> = []

    package init() throws {
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        process.executableURL = URL(fileURLWithPath: "/bin/sh")
        // The browser reads from file descriptor 3 and writes to file descriptor 4.
        process.arguments = [
            "-c", "exec \"$0\" \"$@\" 3<&0 4>&1 </dev/null >/dev/null 2>&1", Self.program, "--headless=new",
            "--no-sandbox",
            "--disable-gpu", "--hide-scrollbars", "--no-first-run", "--disable-background-networking",
            "--force-color-profile=srgb", "--remote-debugging-pipe", "--user-data-dir=\(folder.path)", "about:blank",
        ]
        process.standardInput = commandPipe
        process.standardOutput = responsePipe
        try process.run()
        let target = try sendCommand("Target.createTarget", ["url": "about:blank"])["targetId"] as? String
        session =
            try sendCommand("Target.attachToTarget", ["targetId": target ?? "", "flatten": true])["sessionId"]
            as? String
        for domain in ["Page", "Runtime", "Log", "Network"] { _ = try sendCommand("\(domain).enable") }
    }

    package func close() {
        process.terminate()
        process.waitUntilExit()
        try? FileManager.default.removeItem(at: folder)
    }

    package func open(_ html: String) throws {
        let file = folder.appending(path: "page.html")
        try Data(html.utf8).write(to: file)
        try visit(file.absoluteString)
        requests.removeAll { $0 == file.absoluteString }
    }

    /// Opens a URL and waits until the page has loaded.
    package func visit(_ address: String) throws {
        receivedEvents = []
        _ = try sendCommand("Page.navigate", ["url": address])
        while !receivedEvents.contains("Page.loadEventFired") { try handleEvent(nextMessage()) }
        // Ignores the request for the browser's own start page.
        requests.removeAll { $0 == "about:blank" }
    }

    /// - Parameter width: The viewport width in CSS pixels.
    package func show(width: Int, dark: Bool = false, onPaper: Bool = false) throws {
        _ = try sendCommand(
            "Emulation.setDeviceMetricsOverride",
            ["width": width, "height": 900, "deviceScaleFactor": 1, "mobile": false]
        )
        let scheme = ["name": "prefers-color-scheme", "value": dark ? "dark" : "light"]
        _ = try sendCommand(
            "Emulation.setEmulatedMedia",
            ["media": onPaper ? "print" : "screen", "features": [scheme]]
        )
    }

    /// Runs JavaScript on the page and returns its result as a JSON value.
    package func evaluate(_ script: String) throws -> Any? {
        let answer = try sendCommand(
            "Runtime.evaluate",
            ["expression": script, "returnByValue": true, "awaitPromise": true]
        )
        if let details = answer["exceptionDetails"] { throw BrowserError(description: "\(details)") }
        return (answer["result"] as? [String: Any])?["value"]
    }

    package func press(_ key: String) throws {
        let code = ["Tab": 9, "Enter": 13][key, default: 0]
        let stroke: [String: Any] = ["key": key, "code": key, "windowsVirtualKeyCode": code]
        let text = key == "Enter" ? ["text": "\r"] : [:]
        _ = try sendCommand("Input.dispatchKeyEvent", stroke.merging(["type": "keyDown"].merging(text) { $1 }) { $1 })
        _ = try sendCommand("Input.dispatchKeyEvent", stroke.merging(["type": "keyUp"]) { $1 })
    }

    /// A PNG screenshot of the whole page, at half size.
    package func screenshot() throws -> Data {
        let metrics = try sendCommand("Page.getLayoutMetrics")["cssContentSize"] as? [String: Any]
        let size = (width: metrics?["width"] as? Double ?? 0, height: metrics?["height"] as? Double ?? 0)
        let clip = ["x": 0, "y": 0, "width": size.width, "height": size.height, "scale": 0.5]
        let answer = try sendCommand(
            "Page.captureScreenshot",
            ["format": "png", "captureBeyondViewport": true, "clip": clip]
        )
        guard let data = Data(base64Encoded: answer["data"] as? String ?? "") else {
            throw BrowserError(description: "no picture")
        }
        return data
    }

    // MARK: The protocol: JSON texts, each ended by a zero byte

    private func sendCommand(_ method: String, _ parameters: [String: Any] = [:]) throws -> [String: Any] {
        lastID += 1
        var message: [String: Any] = ["id": lastID, "method": method, "params": parameters]
        message["sessionId"] = session
        commandPipe.fileHandleForWriting.write(try JSONSerialization.data(withJSONObject: message) + [0])
        while true {
            let answer = try nextMessage()
            guard answer["id"] as? Int == lastID else {
                handleEvent(answer)
                continue
            }
            if let error = answer["error"] { throw BrowserError(description: "\(method): \(error)") }
            return answer["result"] as? [String: Any] ?? [:]
        }
    }

    private func nextMessage() throws -> [String: Any] {
        while true {
            if let end = unread.firstIndex(of: 0) {
                let message = unread[..<end]
                unread = Data(unread[(end + 1)...])
                return try JSONSerialization.jsonObject(with: message) as? [String: Any] ?? [:]
            }
            let more = responsePipe.fileHandleForReading.availableData
            if more.isEmpty { throw BrowserError(description: "\(Self.program) has ended") }
            unread += more
        }
    }

    private func handleEvent(_ event: [String: Any]) {
        let method = event["method"] as? String ?? ""
        receivedEvents.insert(method)
        let parameters = event["params"] as? [String: Any] ?? [:]
        switch method {
        case "Runtime.consoleAPICalled", "Runtime.exceptionThrown", "Log.entryAdded":
            consoleMessages.append("\(parameters)")
        case "Network.requestWillBeSent":
            requests.append((parameters["request"] as? [String: Any])?["url"] as? String ?? "?")
        default: break
        }
    }
}
