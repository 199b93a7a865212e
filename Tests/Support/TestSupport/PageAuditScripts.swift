/// JavaScript checks that tests run on a page in the browser. The audits return a list of problems.
package enum PageAuditScripts {
    /// Checks that every number on the page matches the embedded JSON.
    ///
    /// Each number must be in a `data` element whose value equals the JSON value at its path. Its text must match
    /// within rounding. Other digits may occur only in times, names and charts.
    package static let numbers = """
        (() => {
          const report = JSON.parse(document.getElementById('report').textContent);
          const units = {ms: .001, s: 1, min: 60, h: 3600, d: 86400, '밀리초': .001, '초': 1, '분': 60, '시간': 3600, '일': 86400};
          const complaints = [];
          const read = text => {
            if (text.endsWith('%')) return [parseFloat(text) / 100, text.includes('.') ? .001 : .01];
            const parts = [...text.matchAll(/(-?[\\d.]+) ?(ms|s|min|h|d|밀리초|초|분|시간|일)(?= |$)/g)];
            if (!parts.length) return [parseFloat(text), .006];
            const sum = parts.reduce((sum, part) => sum + Math.abs(part[1]) * units[part[2]], 0);
            const last = parts.at(-1), decimals = (last[1].split('.')[1] || '').length;
            return [text.startsWith('-') ? -sum : sum, units[last[2]] * 10 ** -decimals * .51];
          };
          for (const data of document.querySelectorAll('data')) {
            const value = data.dataset.path.split('.').reduce((value, key) => value?.[key], report);
            if (value !== Number(data.value)) complaints.push(`${data.dataset.path}: ${data.value}, in the JSON ${value}`);
            const [shown, tolerance] = read(data.textContent);
            if (!(Math.abs(shown - value) <= tolerance + 1e-9)) complaints.push(`${data.dataset.path}: ${data.textContent} is not ${value}`);
          }
          const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          while (texts.nextNode()) {
            const node = texts.currentNode;
            if (/\\d/.test(node.data) && !node.parentElement.closest('data,time,svg,script,caption,th,[translate=no]'))
              complaints.push(`a number of its own: ${node.data.trim()}`);
          }
          return complaints;
        })()
        """

    /// Checks the rules of WCAG 2.2 that a program can test.
    ///
    /// These are contrast (1.4.3), chart labels (1.1.1), headings and tables (1.3.1), language and title (3.1.1,
    /// 2.4.2), and no horizontal scrolling (1.4.10).
    package static let accessibility = """
        (() => {
          const complaints = [];
          const color = text => { const c = text.match(/[\\d.]+/g).map(Number); return c.length < 4 ? [...c, 1] : c; };
          const over = (top, below) => top.slice(0, 3).map((c, i) => c * top[3] + below[i] * (1 - top[3]));
          const ground = element => {
            if (!element) return [255, 255, 255];
            const own = color(getComputedStyle(element).backgroundColor);
            return own[3] === 1 ? own.slice(0, 3) : over(own, ground(element.parentElement));
          };
          const light = rgb => rgb.map(c => c / 255).map(c => c <= .04045 ? c / 12.92 : ((c + .055) / 1.055) ** 2.4)
            .reduce((sum, c, i) => sum + c * [.2126, .7152, .0722][i], 0);
          const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          while (texts.nextNode()) {
            const element = texts.currentNode.parentElement, style = getComputedStyle(element);
            if (!texts.currentNode.data.trim() || element.closest('script,title') || !element.getClientRects().length) continue;
            const below = ground(element), ink = element.closest('svg') ? style.fill : style.color;
            const [one, other] = [light(over(color(ink), below)), light(below)].sort((a, b) => b - a);
            const size = parseFloat(style.fontSize), isLarge = size >= 24 || size >= 18.66 && style.fontWeight >= 700;
            const contrast = (one + .05) / (other + .05);
            if (contrast < (isLarge ? 3 : 4.5)) complaints.push(`${contrast.toFixed(2)} to 1: ${texts.currentNode.data.trim()}`);
          }
          const levels = [...document.querySelectorAll('h1,h2,h3,h4,h5,h6')].map(h => Number(h.tagName[1]));
          if (levels[0] !== 1 || levels.filter(l => l === 1).length !== 1) complaints.push('not one h1 that comes first');
          levels.forEach((level, i) => { if (i && level > levels[i - 1] + 1) complaints.push(`h${level} after h${levels[i - 1]}`); });
          for (const svg of document.querySelectorAll('svg'))
            if (svg.getAttribute('aria-hidden') !== 'true' && !svg.getAttribute('aria-label')) complaints.push('a drawing without a name');
          for (const table of document.querySelectorAll('table'))
            if (!table.caption || table.querySelector('th:not([scope])')) complaints.push('a table without caption or scopes');
          const ids = [...document.querySelectorAll('[id]')].map(e => e.id);
          if (new Set(ids).size !== ids.length) complaints.push('an id that stands twice');
          if (!document.documentElement.lang || !document.title) complaints.push('no language or no title');
          const wide = document.documentElement.scrollWidth - document.documentElement.clientWidth;
          if (wide > 0) complaints.push(`${wide} pixels wider than the window`);
          return complaints;
        })()
        """

    /// Returns the class of the focused element, and whether its focus is visible.
    package static let focus = """
        (() => {
          const box = document.activeElement.getBoundingClientRect();
          return [document.activeElement.className, box.left >= 0 && box.width > 0 && getComputedStyle(document.activeElement).outlineStyle !== 'none'];
        })()
        """

    /// Returns the share of 8 by 8 pixel patches whose mean color differs between two screenshots. Patches tolerate
    /// other font versions, which move letters by a pixel or two.
    package static func difference(_ one: String, _ other: String) -> String {
        """
        (async () => {
          const load = async data => createImageBitmap(await (await fetch('data:image/png;base64,' + data)).blob());
          const [one, other] = [await load('\(one)'), await load('\(other)')];
          if (Math.abs(one.width - other.width) > 1 || Math.abs(one.height - other.height) > one.height * .03) return 1;
          const [width, height] = [one.width >> 3, Math.min(one.height, other.height) >> 3];
          const patches = image => {
            const canvas = new OffscreenCanvas(width, height), context = canvas.getContext('2d');
            context.imageSmoothingQuality = 'high';
            context.drawImage(image, 0, 0, width * 8, height * 8, 0, 0, width, height);
            return context.getImageData(0, 0, width, height).data;
          };
          const [a, b] = [patches(one), patches(other)];
          let different = 0;
          for (let i = 0; i < a.length; i += 4)
            if (Math.max(...[0, 1, 2].map(c => Math.abs(a[i + c] - b[i + c]))) > 40) different++;
          return different / (a.length / 4);
        })()
        """
    }
}
