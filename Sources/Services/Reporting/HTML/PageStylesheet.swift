import CEmbeddedFiles

/// The CSS of all pages, for light mode, dark mode and A4 printing. The minimum contrast is 4.5:1 for text and 3:1 for
/// shapes.
package enum PageStylesheet {
    package static let text = String(String(cString: embedded_page_css).dropLast())
}
