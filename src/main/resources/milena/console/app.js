// The frame around all pages: the address decides what is shown, and the node sends what changes.
import { h, morph } from './dom.js';
import { count } from './format.js';
import { balancer } from './balancer.js';
import { access, broker, brokers } from './cluster.js';
import { group, groups } from './groups.js';
import { mirrors } from './mirrors.js';
import { clean, link, problem, readOnly } from './parts.js';
import { subject, subjects } from './schemas.js';
import { start } from './start.js';
import { topic } from './topic.js';
import { topics } from './topics.js';

const pages = {
  start,
  topics,
  topic,
  groups,
  group,
  subjects,
  subject,
  mirrors,
  brokers,
  broker,
  balancer,
  access,
};
const NAV = [
  ['topics', 'Topics'],
  ['groups', 'Groups'],
  ['subjects', 'Schemas', (cluster) => cluster.hasSchemas || session.write],
  ['mirrors', 'Mirrors', (cluster) => cluster.hasMirrors],
  ['brokers', 'Brokers'],
  ['balancer', 'Balancer', (cluster) => cluster.hasBalancer],
  ['access', 'Access'],
];

let session = null;
let stream = null;
let shown = null; // {name, page, params, question, data, cluster, error}

/** What a page gets to work with. */
const app = {
  /** Goes to another page, or changes parameters of this one; null removes a parameter. */
  go(name, params, { replace = false } = {}) {
    const address = link(name, params);
    if (replace) history.replaceState(null, '', address);
    else history.pushState(null, '', address);
    open();
  },
  /** Asks the node once. Fails with a line for the reader. */
  async ask(question, params = {}, body) {
    const response = await fetch(
      `api/${question}?${query(params)}`,
      body === undefined
        ? { signal: app.signal }
        : { method: 'POST', body: JSON.stringify(body), signal: app.signal },
    ).catch((failure) => {
      throw failure.name === 'AbortError' ? failure : new Error('This node doesn’t respond.');
    });
    if (response.status === 401) location.reload();
    // A node that is starting, or a proxy, answers with something else than JSON.
    const answer = await response.json().catch(() => ({}));
    if (response.ok) return answer;
    const failure = new Error(answer.error || `The node returned status ${response.status}.`);
    throw Object.assign(failure, { status: response.status, effects: answer.effects });
  },
  draw,
  get session() {
    return session;
  },
};

function address() {
  const [name, search] = location.hash.slice(1).split('?');
  return {
    name: Object.hasOwn(pages, name) ? name : 'start',
    params: Object.fromEntries(new URLSearchParams(search)),
  };
}

/** Shows what the address says. Another page waits for its data; the old one stays until then. */
function open() {
  if (!session || (session.login && !session.user)) {
    draw();
    return;
  }
  const { name, params } = address();
  const page = pages[name];
  const [question, asked] = page.source(params);
  const isNew = !shown || shown.name !== name || shown.params.name !== params.name;
  const hasData = !isNew && shown.question === question;
  if (isNew) {
    app.abort?.abort();
    app.abort = new AbortController();
    app.signal = app.abort.signal;
  }
  const next = { name, page, params, question, cluster: shown?.cluster };
  if (hasData) Object.assign(next, { data: shown.data, error: shown.error });
  const begin = () => {
    if (shown === next) return;
    const isFirst = !shown;
    shown = next;
    page.opened?.(app, params, isNew);
    draw();
    if (isNew && !isFirst) {
      scrollTo(0, 0);
      document.getElementById('main').focus({ preventScroll: true }); // read out by screen readers
    }
  };
  if (hasData || isLost) begin();
  listen(`api/live/${question}?${query(asked)}`, (event) => {
    if (event.status === 401) {
      // The stream has outlived its token, but a proxy adds a new one to each request.
      stream.close();
      sessionState().then((state) => (state === 'ended' ? location.reload() : reopen()));
      return;
    }
    if (event.status >= 500) setTimeout(() => shown === next && reopen(), 3000);
    next.cluster = event.cluster || next.cluster;
    next.error = event.error;
    if (event.page) {
      next.data = event.page;
      page.arrived?.(next.data, next.cluster, app);
    }
    if (shown === next) draw();
    else begin();
  });
}

/** Asks anew: the node may have restarted, and the old stream knows only what was before. */
function reopen() {
  stream?.close();
  open();
}

const query = (params) => new URLSearchParams(clean(params));

/** Follows the answers to a question, until there is another one. */
function listen(question, arrived) {
  const follow = () => {
    stream.onmessage = (event) => {
      lost(false);
      arrived(JSON.parse(event.data));
    };
  };
  if (stream?.question === question && stream.readyState !== EventSource.CLOSED) {
    follow(); // only something else than the question has changed, such as a filter of the page
    return;
  }
  stream?.close();
  if (document.hidden) return;
  stream = new EventSource(question);
  stream.question = question;
  follow();
  const mine = stream;
  stream.onerror = () => {
    lost(true);
    // Browsers try again only if there was no answer at all. A node that is starting refuses.
    if (mine.readyState === EventSource.CLOSED) setTimeout(() => mine === stream && reopen(), 2000);
  };
}

const PATIENCE_MS = 4000;
let lostTimer = null;
let isLost = false;

/** Says so when the node is silent for longer than a reconnection takes. */
function lost(now) {
  if (now) {
    // Each failed attempt comes here again, and must not put the notice off.
    lostTimer ??= setTimeout(() => {
      isLost = true;
      if (session) reopen(); // shows the page that the reader has chosen meanwhile
      draw();
    }, 2000);
  } else {
    clearTimeout(lostTimer);
    lostTimer = null;
    isLost = false;
  }
}

/** Says whether the session is 'valid' or has 'ended', or the node is 'silent'. */
async function sessionState() {
  try {
    const response = await fetch('api/session', {
      headers: { Accept: 'application/json' }, // a proxy then responds with 401, not with a redirect
      signal: AbortSignal.timeout(PATIENCE_MS),
    });
    if (response.status === 401 || response.status === 403) return 'ended';
    if (!response.ok) return 'silent';
    return (await response.json()).user === session.user ? 'valid' : 'ended';
  } catch {
    return 'silent';
  }
}

/** A machine that is off or cut off closes no connection: only a question finds it silent. */
async function watch() {
  if (stream && !document.hidden) {
    const state = await sessionState();
    if (state === 'ended') location.reload();
    else if (state === 'silent') lost(true);
    else if (lostTimer !== null) reopen();
  }
  setTimeout(watch, 2000);
}

function draw() {
  const focused = document.activeElement;
  morph(document.body, h('body', {}, session?.login && !session.user ? login() : frame()));
  // An element that was moved has lost the focus.
  if (focused !== document.activeElement && focused?.isConnected) {
    focused.focus({ preventScroll: true });
  }
}

function frame() {
  if (!shown) {
    return isLost ? [h('main', { class: 'empty' }, 'This node doesn’t respond.')] : [];
  }
  const { name, page, params, data, error } = shown;
  const section =
    { topic: 'topics', group: 'groups', subject: 'subjects', broker: 'brokers' }[name] || name;
  const title = params.name || NAV.find(([n]) => n === section)?.[1] || 'Overview';
  document.title = `${title} – Milena`;
  return [
    h('a', { class: 'skip', href: '#main', 'data-do': 'skip' }, 'Skip to the content'),
    h(
      'header',
      {},
      h(
        'a',
        { class: 'mark', href: '#start', 'aria-current': name === 'start' ? 'page' : null },
        mark(22),
        'Milena',
      ),
      h(
        'nav',
        { 'aria-label': 'Pages' },
        NAV.filter(([, , isShown]) => !isShown || isShown(shown.cluster ?? {})).map(([to, label]) =>
          h('a', { href: '#' + to, 'aria-current': to === section ? 'page' : null }, label),
        ),
      ),
      h(
        'div',
        { class: 'status' },
        !session.write && readOnly(),
        h('span', { role: 'status' }, health(shown.cluster)),
        user(),
      ),
    ),
    h('div', { class: 'banners', role: 'alert' }, banners(isLost ? [LOST] : shown.cluster?.problems)),
    h(
      'main',
      { id: 'main', class: isLost && 'stale', tabindex: '-1', 'aria-label': title },
      error
        ? problem(error)
        : data
          ? page.view(data, params, app)
          : h('div', { class: 'empty' }, isLost ? 'This page needs the node.' : 'Loading…'),
    ),
  ];
}

const LOST = {
  isError: true,
  title: 'no response',
  text:
    'This node doesn’t respond. The page shows the last data, and resumes when the node is ' +
    'back. Start it, or open the console of another broker.',
};

/** More than these are folded, so that the page stays in sight. */
const BANNERS = 3;

/** The problems in the words of the nodes' logs. */
function banners(problems = []) {
  const all = problems.map(({ isError, title, text }) =>
    h('p', { class: isError ? 'banner bad' : 'banner warn' }, h('strong', {}, title), ' ', text),
  );
  const rest = all.splice(BANNERS);
  const more = count(rest.length, 'more problem');
  return [all, rest.length > 0 && h('details', {}, h('summary', { class: 'banner' }, more), rest)];
}

/** The letter of icon.svg. An image would be loaded anew with each change of the page. */
const mark = (width) =>
  h(
    'svg',
    { viewBox: '2 6 28 20', width, 'aria-hidden': 'true' },
    h('rect', { x: 2, y: 6, width: 28, height: 20, rx: 3 }),
    h('path', { d: 'M6 21V11l10 8 10-8v10' }),
  );

/** One line that says whether all is well. */
function health(cluster) {
  if (isLost) return h('span', { class: 'bad' }, 'No response');
  if (!cluster) return null;
  const { noLeader, tooFewInSync, behind, down, problems } = cluster;
  const bad = [
    noLeader && `${count(noLeader, 'partition has', 'partitions have')} no leader`,
    tooFewInSync &&
      `${count(tooFewInSync, 'partition has', 'partitions have')} too few replicas in sync`,
    !noLeader &&
      !tooFewInSync &&
      behind &&
      `${count(behind, 'partition is', 'partitions are')} under-replicated`,
  ].filter(Boolean);
  if (down.length && !bad.length) {
    bad.push(down.length === 1 ? `Broker ${down[0]} is down` : `Brokers ${down.join(', ')} are down`);
  }
  if (!bad.length && problems.length) {
    return h('a', { href: '#start', class: 'warn' }, count(problems.length, 'problem'));
  }
  return bad.length
    ? h(
        'a',
        {
          href: link('topics', { sort: 'health' }),
          class: noLeader || tooFewInSync ? 'bad' : 'warn',
        },
        bad[0],
      )
    : h('span', { class: 'quiet' }, `${count(cluster.brokers, 'broker')}, all in sync`);
}

/** Users of a token or a certificate have no session to end. */
function user() {
  if (!session.user) return null;
  return session.login
    ? h('button', { class: 'plain', 'data-do': 'logout', title: 'Log out' }, `${session.user} · log out`)
    : h('span', { class: 'quiet' }, session.user);
}

let loginError = '';

function login() {
  document.title = 'Log in – Milena';
  return h(
    'main',
    { class: 'login' },
    h(
      'form',
      { 'data-do': 'login' },
      mark(40),
      h('h1', {}, 'Milena'),
      h('p', { class: 'quiet' }, 'Log in as a Kafka user of this cluster.'),
      h(
        'label',
        {},
        'User',
        h('input', { name: 'user', autocomplete: 'username', autofocus: true, required: true }),
      ),
      h(
        'label',
        {},
        'Password',
        h('input', {
          name: 'password',
          type: 'password',
          autocomplete: 'current-password',
          required: true,
        }),
      ),
      h('p', { class: 'bad line', role: 'alert' }, loginError),
      h('button', { class: 'main' }, 'Log in'),
    ),
  );
}

const actions = {
  skip(event) {
    event.preventDefault();
    document.getElementById('main').focus();
  },
  async login(event, form) {
    event.preventDefault();
    try {
      await app.ask('login', {}, Object.fromEntries(new FormData(form)));
      location.reload();
    } catch (failure) {
      loginError = failure.message;
      draw();
    }
  },
  async logout() {
    await app.ask('logout', {}, {});
    location.reload();
  },
  /** A filter, or another control whose name is a parameter of the page. */
  filter(event, control) {
    const { name, params } = address();
    const value = control.type === 'checkbox' ? (control.checked ? 'true' : '') : control.value;
    app.go(name, { ...params, page: null, [control.name]: value }, { replace: true });
  },
};

// Elements name what they do in data-do; pages add their own actions.
for (const type of ['click', 'submit', 'input', 'change']) {
  document.addEventListener(type, (event) => {
    const element = event.target.closest?.('[data-do]');
    if (!element) return;
    const wants =
      element.nodeName === 'FORM'
        ? 'submit'
        : element.nodeName === 'SELECT' || element.type === 'checkbox'
          ? 'change'
          : element.nodeName === 'INPUT'
            ? 'input'
            : 'click';
    if (type !== wants) return;
    const action = actions[element.dataset.do] || shown?.page.actions?.[element.dataset.do];
    action?.(event, element, app, shown?.params);
  });
}

// A form names in data-edit what an edit of any of its fields does.
document.addEventListener('input', (event) => {
  const form = event.target.closest('[data-edit]');
  if (form) shown.page.actions[form.dataset.edit](event, form, app, shown.params);
});

document.addEventListener('keydown', (event) => {
  const panel = event.key === 'Escape' && document.querySelector('.panel[open]');
  if (panel) {
    panel.open = false;
    panel.firstChild.focus();
  }
  const isShortcut = event.key === '/' && !event.ctrlKey && !event.metaKey && !event.altKey;
  if (isShortcut && !/INPUT|TEXTAREA|SELECT/.test(document.activeElement?.nodeName)) {
    const search = document.querySelector('input[type=search]');
    if (search) {
      event.preventDefault();
      search.focus();
    }
  }
});

document.addEventListener('visibilitychange', () => (document.hidden ? stream?.close() : open()));
addEventListener('popstate', open);

async function connect() {
  try {
    session = await (await fetch('api/session')).json();
    open();
  } catch {
    isLost = true;
    draw();
    setTimeout(connect, 2000);
  }
}

connect();
watch();
