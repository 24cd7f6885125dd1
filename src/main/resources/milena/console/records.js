// The records of a topic: the newest first, or a search that goes on while somebody looks.
import { h } from './dom.js';
import { LIMIT, UNDECODED, exportRecords } from './export.js';
import { bytes, count, dump, indented, number, time } from './format.js';
import { link, locked, panel, tell } from './parts.js';
import { canCopy, entered, fill, sender } from './sender.js';

const PAGE = 50;

/** The label of a record that read_committed consumers don't get, and the reason. */
const TRANSACTIONS = {
  ABORTED: ['aborted', 'Its transaction was aborted: read_committed consumers never get it.'],
  OPEN: ['open', 'It is in or after an open transaction: read_committed consumers don’t get it yet.'],
};

/** The records whose details are shown; the others don't cost the making of them. */
const unfolded = new Set();

let list = null;

/** A list before its first answer. */
const begun = (question) => ({
  question,
  found: [],
  next: null, // tells the node where to go on; null at the end
  scanned: 0,
  undecoded: 0,
  upTo: null, // the time that a search has reached
  total: null, // of the topic's records when the list was made
  isBusy: true,
  isStopped: false,
  error: null,
  exported: null, // the progress of an export, and then its message
});

export const records = {
  opened(app, { name, partition, from, at, key, text, where }, isNew) {
    const begin =
      from === 'time' && at
        ? `time:${new Date(at).getTime()}`
        : from === 'offset' && at
          ? `offset:${at}`
          : null;
    const question = { name, partition, key, text, where, from: begin };
    if (isNew || !list || JSON.stringify(question) !== JSON.stringify(list.question)) {
      list = begun(question);
      if (isNew) unfolded.clear();
      clearTimeout(records.timer);
      records.timer = setTimeout(() => search(app, list), isNew ? 0 : 250); // while somebody types
    }
  },

  view(data, params, app) {
    if (!data.mayRead) {
      return h(
        'div',
        { class: 'empty' },
        'You may see this topic, but not read its records. Ask for the operation READ.',
      );
    }
    const isNewest = !list.question.from;
    if (list.total === null && !list.isBusy) list.total = data.records;
    const newer = list.total === null ? 0 : Math.max(0, data.records - list.total);
    return [
      h(
        'div',
        { class: 'tools' },
        tools(data, params),
        exporter(),
        !data.internal && sender(data, app),
      ),
      isNewest &&
        newer > 0 &&
        !isFiltered(params) &&
        h(
          'p',
          { class: 'newer' },
          h('button', { class: 'main', 'data-do': 'again' }, `${count(newer, 'newer record')} ↑`),
        ),
      // A filter is invalid while it is being typed, which is no cause for alarm.
      list.error &&
        h(
          'div',
          { class: list.error.status === 400 ? 'notice' : 'notice bad', role: 'alert' },
          h('p', {}, list.error.message),
        ),
      list.undecoded > 0 && h('div', { class: 'notice', role: 'status' }, h('p', {}, UNDECODED)),
      list.found.length > 0 && [
        h(
          'div',
          { class: 'record head', 'aria-hidden': 'true' },
          ['Time', 'Partition', 'Offset', 'Key', 'Value'].map((label) => h('span', {}, label)),
        ),
        h(
          'div',
          { class: 'records' },
          list.found.map((record) => row(record, app, params.text, data)),
        ),
      ],
      end(data, params),
    ];
  },

  actions: {
    again: (event, element, app) => restart(app),
    more: (event, element, app) => search(app, list),
    stop() {
      list.isStopped = true;
    },
    async send(event, form, app, params) {
      event.preventDefault();
      try {
        const sent = await app.ask('topic/records', { name: params.name }, entered(form));
        tell(`Sent: partition ${sent.partition}, offset ${number(sent.offset)}.`);
        restart(app);
      } catch (failure) {
        tell(failure.message, true);
      }
    },
    async export(event, button, app) {
      const { format } = button.dataset; // drawing turns this button into another
      const mine = list;
      const job = (mine.exported = {
        found: 0,
        get isStopped() {
          return this.isCancelled || mine !== list;
        },
      });
      app.draw();
      try {
        job.message = await exportRecords(app, mine.question, format, job);
      } catch (failure) {
        job.message = failure.message;
      }
      app.draw();
    },
    stopExport() {
      list.exported.isCancelled = true;
    },
    unfold(event, summary, app) {
      const { record } = summary.dataset;
      if (summary.parentElement.open) unfolded.delete(record);
      else unfolded.add(record);
      app.draw();
    },
    async copy(event, button) {
      const record = list.found.find((each) => id(each) === button.dataset.record);
      const shown = record[button.dataset.part];
      const isCopied = await copy(shown.text ?? shown.hex);
      tell(isCopied ? 'Copied.' : 'The browser doesn’t let this page copy.', !isCopied);
    },
    resend(event, button) {
      const record = list.found.find((each) => id(each) === button.dataset.record);
      fill(document.querySelector('form[data-do=send]'), record);
    },
  },
};

const isFiltered = ({ text, key, where }) => !!(text || key || where);

const id = (record) => `${record.partition}-${record.offset}`;

/** Browsers offer their clipboard only to pages on localhost or with TLS; others select text. */
async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const focused = document.activeElement;
    const area = h('textarea', { class: 'clipboard' }, text);
    document.documentElement.append(area);
    area.select();
    const isCopied = document.execCommand('copy');
    area.remove();
    focused.focus({ preventScroll: true });
    return isCopied;
  }
}

export function restart(app) {
  list = begun(list.question);
  search(app, list);
}

/** Asks until a page is full, the topic ends, or the reader has left. */
async function search(app, mine) {
  const enough = mine.found.length + PAGE;
  Object.assign(mine, { isBusy: true, isStopped: false, error: null });
  app.draw();
  try {
    do {
      const answer = await app.ask('topic/records', {
        ...mine.question,
        limit: enough - mine.found.length,
        next: mine.next,
      });
      mine.found.push(...answer.records);
      // A slow partition's records may come late.
      const order = mine.question.from ? 1 : -1;
      mine.found.sort((a, b) => order * (a.timestamp - b.timestamp));
      mine.next = answer.next;
      mine.scanned += answer.scanned;
      mine.undecoded += answer.undecoded;
      mine.upTo = answer.upTo;
      if (mine === list) app.draw();
    } while (
      mine.next &&
      mine.found.length < enough &&
      mine === list &&
      !mine.isStopped &&
      !document.hidden
    );
  } catch (failure) {
    if (failure.name === 'AbortError') return;
    mine.error = failure;
  }
  mine.isBusy = false;
  if (mine === list) app.draw();
}

function tools(data, params) {
  const input = (name, type, label, more) =>
    h('input', {
      name,
      type,
      value: params[name],
      placeholder: label,
      'aria-label': label,
      'data-do': 'filter',
      autocomplete: 'off',
      spellcheck: 'false',
      ...more,
    });
  return [
    input('text', 'search', 'Find text'),
    input('key', 'text', 'Key', { class: 'short' }),
    input('where', 'text', 'field.path=value', { 'aria-label': 'Field filter' }),
    data.partitions > 1 &&
      h(
        'label',
        {},
        'Partition',
        input('partition', 'number', 'all', { min: 0, max: data.partitions - 1, class: 'small' }),
      ),
    h(
      'select',
      { name: 'from', 'data-do': 'filter', 'aria-label': 'Order' },
      [
        ['', 'Newest first'],
        ['time', 'From a timestamp'],
        ['offset', 'From an offset'],
      ].map(([value, label]) =>
        h('option', { value, selected: (params.from || '') === value }, label),
      ),
    ),
    params.from === 'time' &&
      input('at', 'datetime-local', 'Time', { step: 1, 'data-key': 'time' }),
    params.from === 'offset' && input('at', 'number', 'Offset', { min: 0, 'data-key': 'offset' }),
  ];
}

function row(record, app, text, data) {
  return h(
    'details',
    { class: 'record', 'data-key': id(record), open: unfolded.has(id(record)) },
    h(
      'summary',
      { 'data-do': 'unfold', 'data-record': id(record) },
      h('span', { class: 'when', title: time(record.timestamp) }, time(record.timestamp).slice(5)),
      h('span', { class: 'number' }, String(record.partition)),
      h('span', { class: 'number' }, String(record.offset)),
      h('code', { class: 'key' }, marked(brief(record.key, 60), text)),
      h(
        'code',
        { class: 'value' },
        record.transaction && tag(...TRANSACTIONS[record.transaction]),
        marked(brief(record.value, text ? Infinity : 400), text),
      ),
    ),
    unfolded.has(id(record)) && details(record, app, data),
  );
}

const tag = (label, title) => h('span', { class: 'tag', title }, label);

function details(record, app, data) {
  return h(
    'div',
    { class: 'whole' },
    record.transaction && h('section', { class: 'warn' }, TRANSACTIONS[record.transaction][1]),
    record.key && h('section', {}, heading('Key', record, 'key'), whole(record.key)),
    h(
      'section',
      {},
      heading('Value', record, 'value'),
      record.value
        ? whole(record.value)
        : h('p', { class: 'quiet' }, 'Tombstone: deletes its key when the topic is compacted.'),
    ),
    record.headers.length > 0 &&
      h(
        'section',
        {},
        h('h2', {}, 'Headers'),
        h(
          'dl',
          {},
          record.headers.map((each) => [
            h('dt', {}, each.name),
            h('dd', {}, h('code', {}, brief(each.value, 1000))),
          ]),
        ),
      ),
    !data.internal &&
      canCopy(record, data) &&
      (app.session.write
        ? h('button', { 'data-do': 'resend', 'data-record': id(record) }, 'Send one like this')
        : locked('Send one like this')),
  );
}

const heading = (title, record, part) =>
  h(
    'div',
    { class: 'heading' },
    h('h2', {}, title),
    record[part] &&
      h(
        'button',
        {
          'data-do': 'copy',
          'data-record': id(record),
          'data-part': part,
          'aria-label': `Copy the ${part}`,
        },
        'Copy',
      ),
  );

/** JSON on several lines and in colour; other text as it is. */
function coloured(text) {
  const json = indented(text);
  if (json === null) return text;
  const all = document.createDocumentFragment();
  for (const [token, string, colon, word] of json.matchAll(TOKENS)) {
    const kind = colon ? 'field' : string ? 'string' : word && 'literal';
    all.append(kind ? h('span', { class: kind }, token) : token);
  }
  return all;
}

const TOKENS = /("(?:[^"\\]|\\.)*")(?=(:)|)|([\w.+-]+)|[^"\w.+-]+/g;

/** Begins shortly before the text that was searched, and marks it. */
function marked(shown, text) {
  if (typeof shown !== 'string') return shown;
  const at = text ? shown.toLowerCase().indexOf(text.toLowerCase()) : -1;
  if (at < 0) return shown.slice(0, 400);
  const from = at > 60 ? at - 30 : 0;
  const end = at + text.length;
  return [
    (from ? '…' : '') + shown.slice(from, at),
    h('mark', {}, shown.slice(at, end)),
    shown.slice(end, end + 300),
  ];
}

function brief(shown, most) {
  if (!shown) return h('span', { class: 'quiet' }, 'none');
  if (shown.text === '') return h('span', { class: 'quiet' }, 'empty');
  return (
    shown.text?.slice(0, most).replace(/\s+/g, ' ') ??
    h('span', { class: 'quiet' }, `${bytes(shown.size)}: ${shown.hex.slice(0, 48)}`)
  );
}

function decodedWith({ id, subject, version, deleted }) {
  const name = `version ${version} of ${subject}`;
  return h(
    'p',
    { class: 'quiet' },
    `Decoded with schema ${id}, `,
    deleted ? `the deleted ${name}` : h('a', { href: link('subject', { subject, version }) }, name),
    '.',
  );
}

function whole(shown) {
  const schema =
    shown.hex?.startsWith('00') && shown.size > 5 ? parseInt(shown.hex.slice(2, 10), 16) : null;
  return [
    h('pre', {}, shown.text === null ? dump(shown.hex) : coloured(shown.text)),
    schema !== null &&
      schema < 1000000 &&
      h('p', { class: 'quiet' }, `Seems to name schema ${schema}, but can’t be decoded with it.`),
    shown.decoded && decodedWith(shown.schema),
    shown.cut && h('p', { class: 'quiet' }, `Only the beginning of ${bytes(shown.size)}.`),
  ];
}

function end(data, params) {
  const isSearch = isFiltered(params);
  const searched = isSearch
    ? `${count(list.scanned, 'record')} searched` +
      (list.upTo && list.next
        ? `, ${list.question.from ? 'up' : 'back'} to ${time(list.upTo).slice(0, 19)}`
        : '')
    : '';
  if (list.isBusy) {
    return h(
      'p',
      { class: 'more', role: 'status' },
      h('span', {}, isSearch ? `Searching: ${searched || 'starting'}` : 'Reading'),
      isSearch && h('button', { 'data-do': 'stop' }, 'Stop'),
    );
  }
  if (!list.found.length && !list.next) {
    if (list.error) return null;
    return h(
      'div',
      { class: 'empty' },
      isSearch
        ? `Nothing found in ${count(list.scanned, 'record')}.`
        : list.question.from
          ? 'No records from there on.'
          : 'This topic is empty.',
    );
  }
  return h(
    'p',
    { class: 'more' },
    h('span', {}, searched),
    list.next
      ? h(
          'button',
          { 'data-do': 'more' },
          isSearch ? 'Continue search' : list.question.from ? 'Later records' : 'Older records',
        )
      : h(
          'span',
          { class: 'quiet' },
          list.question.from ? 'That was the newest.' : 'That was the oldest.',
        ),
  );
}

function exporter() {
  const job = list.exported;
  const button = (format, label) =>
    h('button', { 'data-do': 'export', 'data-format': format }, label);
  return panel(
    'Export',
    h('p', {}, `Saves the records that match the filters, up to ${LIMIT}.`),
    h(
      'p',
      { class: 'buttons' },
      job && !job.message
        ? h('button', { 'data-do': 'stopExport' }, 'Stop and save')
        : [button('jsonl', 'JSON Lines'), button('csv', 'CSV for spreadsheets')],
    ),
    h('p', { role: 'status' }, job && (job.message ?? `Found ${count(job.found, 'record')}…`)),
  );
}
