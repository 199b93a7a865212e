'use strict';
(() => {
  const colors = {drain: '--drain', service: '--service', reboot: '--reboot', verify: '--verify', return: '--return',
    recovery: '--recovery', failed: '--bad', skipped: '--hatch'};
  const atWork = ['failed', 'admitted', 'draining', 'servicing', 'verifying', 'returning'];
  const [mostNodes, mostWorkloads, mostLines] = [50, 40, 300];

  let language = (location.hash.slice(1) || navigator.language).startsWith('ko') ? 'ko' : 'en';
  let head = null, skew = 0, link = '';
  let nodes = new Map(), workloads = new Map(), log = [];
  const get = id => document.getElementById(id);
  // Translates an English text, and replaces each `…` with one of `parts`.
  const word = (english, ...parts) => {
    const korean = language === 'ko' && dictionary[english];
    return korean ? korean.replace(/\$(\d)/g, (_, number) => parts[number - 1])
      : parts.reduce((text, part) => text.replace('…', part), english);
  };
  // A message of a run falls back to English if it has no translation.
  const say = text => text ? text[language] || text.en : '';

  const show = (id, text) => { const item = get(id); if (item.textContent !== text) item.textContent = text; };
  const make = (name, text, style) => {
    const item = document.createElement(name);
    item.textContent = text;
    if (style) item.className = style;
    return item;
  };
  const rows = (id, all) => get(id).replaceChildren(...all.map(cells => {
    const row = document.createElement('tr');
    row.append(...cells);
    return row;
  }));
  const now = () => Date.now() + skew;
  const clock = moment => new Date(moment).toLocaleTimeString('en-GB');
  const length = milliseconds => {
    const seconds = Math.max(0, Math.floor(milliseconds / 1000));
    const units = language === 'ko' ? ['시간', '분', '초'] : [' h', ' min', ' s'];
    if (seconds >= 3600) return `${Math.floor(seconds / 3600)}${units[0]} ${Math.floor(seconds / 60) % 60}${units[1]}`;
    return seconds >= 60 ? `${Math.floor(seconds / 60)}${units[1]} ${seconds % 60}${units[2]}` : `${seconds}${units[2]}`;
  };

  const drawHead = () => {
    if (!head) return;
    show('cluster', head.cluster);
    show('title', say(head.title));
    document.title = `${head.nodesDone}/${head.nodesTotal} ${say(head.title)}`;
    show('state', say(head.word));
    get('state').className = `badge ${head.look}`;
    get('state').dataset.value = head.state;
    show('done', word('… of … nodes are done', head.nodesDone, head.nodesTotal));
    get('done').dataset.value = head.nodesDone;
    get('progress').max = Math.max(1, head.nodesTotal);
    get('progress').value = head.nodesDone;
    const facts = [head.state === 'running' && say(head.left), word('started …', clock(head.startedAt))];
    show('facts', facts.filter(Boolean).join(' · '));
    const reason = [say(head.reason), head.state === 'running' ? null : head.next].filter(Boolean).join(' — ');
    show('reason', reason);
    get('reason').hidden = !reason;
  };

  const drawNodes = () => {
    const busy = [...nodes.values()].filter(node => atWork.includes(node.phase) || node.next);
    busy.sort((one, other) => Boolean(other.next) - Boolean(one.next) || one.since - other.since);
    // A redraw would remove the selection of a command that the user is copying.
    if (!getSelection().isCollapsed && get('nodes').contains(getSelection().anchorNode)) return;
    rows('nodes', busy.slice(0, mostNodes).map(node => {
      const name = make('th', node.node, 'l');
      name.scope = 'row';
      name.translate = false;
      const state = make('td', say(node.state), node.phase === 'failed' ? 'l bad' : 'l');
      const time = make('td', node.since ? length(now() - node.since) : '–');
      const text = make('td', say(node.text), 'l wrap');
      if (node.next) {
        const command = make('code', node.next);
        command.translate = false;
        text.append(command);
      }
      return [name, state, time, text];
    }));
    show('more', busy.length === 0 ? word('No node is out of service.') : busy.length > mostNodes ? word('and … more', busy.length - mostNodes) : '');
  };

  const drawWorkloads = () => {
    const all = [...workloads.values()];
    const broken = all.filter(one => !one.isObserved || one.ready < one.wanted);
    rows('workloads', broken.slice(0, mostWorkloads).map(one => {
      const isDown = one.isObserved && one.ready === 0, isBelow = one.isObserved && one.keep != null && one.ready < one.keep;
      const name = make('th', one.name, 'l');
      name.scope = 'row';
      name.translate = false;
      const ready = one.isObserved ? `${one.ready} / ${one.wanted}` : word('not known');
      return [name, make('td', ready, isDown || isBelow ? 'bad' : ''), make('td', one.keep == null ? '–' : String(one.keep))];
    }));
    const rest = all.length - Math.min(broken.length, mostWorkloads);
    show('whole', all.length === 0 ? '' : broken.length === 0 ? word('All … workloads are healthy.', all.length)
      : broken.length > mostWorkloads ? word('and … more', rest) : word('All other workloads are healthy (…).', rest));
  };

  const drawNext = () => {
    const waves = new Map();
    for (const node of nodes.values()) {
      if (node.phase === 'waiting' && node.wave) waves.set(node.wave, [...(waves.get(node.wave) || []), node.node]);
    }
    const coming = [...waves].sort((one, other) => one[0] - other[0]).slice(0, 3);
    get('waves').replaceChildren(...(coming.length ? coming : [[0, []]]).map(([number, names]) => {
      if (!number) return make('li', word('No waves remain.'));
      const rest = names.length > 12 ? `, ${word('and … more', names.length - 12)}` : '';
      const item = make('li', `${word('Wave …', number)}: `);
      const list = make('span', names.slice(0, 12).join(', '));
      list.translate = false;
      item.append(list, rest);
      return item;
    }));
  };

  const drawLog = () => get('lines').replaceChildren(...log.slice().reverse().map(line => {
    const item = document.createElement('li');
    const time = make('time', clock(line.at));
    time.dateTime = new Date(line.at).toISOString();
    item.append(time, say(line.text));
    return item;
  }));

  const drawChart = () => {
    const shown = [...nodes.values()].filter(node => node.bars.length > 0);
    shown.sort((one, other) => one.bars[0].from - other.bars[0].from);
    const canvas = get('chart'), room = canvas.parentElement.clientWidth, scale = window.devicePixelRatio || 1;
    const isNamed = shown.length <= 60;
    // With many nodes, the rows shrink so that the chart fits on one screen.
    const row = isNamed ? 20 : Math.max(720 / shown.length, 0.05), label = isNamed ? Math.min(150, room / 3) : 0;
    const width = Math.max(room, 240), height = Math.ceil(shown.length * row) + 22;
    canvas.width = width * scale;
    canvas.height = height * scale;
    canvas.style.width = `${width}px`;
    canvas.style.height = `${height}px`;
    const pen = canvas.getContext('2d'), style = getComputedStyle(document.documentElement);
    pen.scale(scale, scale);
    pen.font = `12px ${getComputedStyle(document.body).fontFamily}`;
    const end = head && ['finished', 'aborted'].includes(head.state)
      ? Math.max(...shown.flatMap(node => node.bars.map(bar => bar.to || 0)), 1) : now();
    const start = head ? head.startedAt : end, span = Math.max(end - start, 1000);
    const x = moment => label + (moment - start) / span * (width - label - 4);
    const steps = [5, 15, 30, 60, 300, 900, 1800, 3600, 10800, 21600, 86400].map(step => step * 1000);
    const step = steps.find(one => span / one <= (width - label) / 90) || steps[steps.length - 1];
    for (let moment = Math.ceil(start / step) * step; moment <= end; moment += step) {
      pen.fillStyle = style.getPropertyValue('--soft');
      const time = clock(moment).slice(0, step < 60000 ? 8 : 5);
      if (x(moment) + pen.measureText(time).width <= width) pen.fillText(time, x(moment), height - 6);
      pen.fillStyle = style.getPropertyValue('--grid');
      pen.fillRect(x(moment), 0, 1, height - 20);
    }
    const fills = Object.fromEntries(Object.entries(colors).map(([part, name]) => [part, style.getPropertyValue(name)]));
    shown.forEach((node, index) => {
      for (const bar of node.bars) {
        pen.fillStyle = fills[bar.part];
        const from = x(bar.from);
        pen.fillRect(from, index * row + (isNamed ? 3 : 0), Math.max(x(bar.to || end) - from, 1), isNamed ? row - 6 : Math.max(row, 0.5));
      }
      if (!isNamed) return;
      pen.fillStyle = style.getPropertyValue('--ink');
      pen.fillText(node.node, 0, index * row + 14, label - 10);
    });
  };

  const drawWords = () => {
    document.documentElement.lang = language;
    for (const item of document.querySelectorAll('[data-word]')) item.textContent = word(item.dataset.word);
    show('language', language === 'ko' ? 'English' : '한국어');
    get('language').lang = language === 'ko' ? 'en' : 'ko';
    get('legend').replaceChildren(...Object.keys(colors).map(part => {
      const item = document.createElement('li'), mark = document.createElement('span');
      mark.className = 'mark';
      mark.style.background = `var(${colors[part]})`;
      item.append(mark, word(part));
      return item;
    }));
  };

  const links = {lost: 'Connection to Evenkeel lost. Showing the last known state while reconnecting.',
    over: 'The run has stopped. To reopen this dashboard, run: evenkeel board'};
  const drawLink = () => { show('link', link && word(links[link])); get('link').hidden = !link; };
  const drawAll = () => {
    drawWords();
    drawHead();
    drawNodes();
    drawWorkloads();
    drawNext();
    drawLog();
    drawChart();
    drawLink();
  };

  const take = update => {
    if (update.isWhole) { nodes = new Map(); workloads = new Map(); log = []; }
    skew = update.now - Date.now();
    if (update.head) { head = update.head; drawHead(); }
    for (const node of update.nodes) nodes.set(node.node, node);
    for (const one of update.workloads) workloads.set(one.name, one);
    if (update.isWhole || update.workloads.length) drawWorkloads();
    if (update.isWhole || update.nodes.length) { drawNodes(); drawNext(); drawChart(); }
    if (update.log.length) { log = log.concat(update.log).slice(-mostLines); drawLog(); }
  };

  const source = new EventSource('events');
  source.onmessage = event => { link = ''; drawLink(); take(JSON.parse(event.data)); };
  source.onerror = () => { link = link || 'lost'; drawLink(); };
  // The source stays open, because another process serves the page after a halt.
  source.addEventListener('end', () => { link = 'over'; drawLink(); });
  source.addEventListener('report', event => {
    source.close();
    document.open();
    document.write(JSON.parse(event.data));
    document.close();
  });
  get('language').onclick = () => {
    language = language === 'ko' ? 'en' : 'ko';
    history.replaceState(null, '', `#${language}`);
    drawAll();
  };
  setInterval(() => { if (!link) { drawNodes(); drawChart(); } }, 1000);
  window.addEventListener('resize', drawChart);
  drawAll();
})();
