// What several pages are made of.
import { h } from './dom.js';
import { number } from './format.js';

/** Without the parameters that are not set. */
export const clean = (params) =>
  Object.fromEntries(
    Object.entries(params).filter(
      ([, value]) => value !== undefined && value !== null && value !== '',
    ),
  );

/** The address of a page. */
export function link(name, params = {}) {
  const search = new URLSearchParams(clean(params)).toString();
  return `#${name}${search && '?' + search}`;
}

export function problem(text) {
  return h('div', { class: 'empty', role: 'alert' }, h('p', {}, text));
}

/**
 * A table.
 *
 * @param heads labels, or `[label, class]`
 * @param cells the cells of a row
 * @param id tells a row from the others, so that it stays itself when they change
 */
export const grid = (heads, rows, cells, id = () => null) =>
  h(
    'table',
    {},
    h(
      'thead',
      {},
      h(
        'tr',
        {},
        heads.map((head) => {
          if (head instanceof Node) return head;
          const [label, kind] = [head].flat();
          return h('th', { scope: 'col', class: kind }, label);
        }),
      ),
    ),
    h(
      'tbody',
      {},
      rows.map((row) => h('tr', { 'data-key': id(row) }, cells(row))),
    ),
  );

/** The rows of a list with its pages below. The last column may compare a field as `bar`. */
export function table(columns, list, params, name, cells, empty) {
  if (!list.total) return h('div', { class: 'empty' }, empty);
  const { bar } = columns.at(-1);
  const most = Math.max(1, ...list.rows.map((row) => row[bar] ?? 0));
  const last = Math.floor((list.total - 1) / list.pageSize);
  const pageLink = (page, label, off) =>
    off
      ? h('span', { class: 'off' }, label)
      : h('a', { href: link(name, { ...params, page }) }, label);
  return [
    grid(
      columns.map((column) => heading(column, params, name)),
      list.rows,
      (row) => [...cells(row), bar && share(row[bar] / most)],
      (row) => row.name ?? `${row.topic} ${row.partition}`,
    ),
    last > 0 &&
      h(
        'p',
        { class: 'pages' },
        pageLink(list.page - 1, '← Previous', list.page === 0),
        `${number(list.page * list.pageSize + 1)}–${number(Math.min(list.total, (list.page + 1) * list.pageSize))} of ${number(list.total)}`,
        pageLink(list.page + 1, 'Next →', list.page === last),
      ),
  ];
}

const share = (part) =>
  h(
    'td',
    { class: 'bar opt' },
    h('svg', { 'aria-hidden': 'true' }, h('rect', { width: `${100 * part}%`, height: 8, rx: 2 })),
  );

/** @param column its label; `sort`: its name for the node; `desc`: whether it begins with the largest */
function heading({ label, sort, kind, desc }, params, name) {
  const canSort = sort !== undefined;
  const isSorted = canSort && (params.sort || '') === sort;
  const isDown = params.desc === 'true';
  const next = isSorted ? !isDown : !!desc;
  return h(
    'th',
    {
      scope: 'col',
      class: kind,
      'aria-sort': isSorted ? (isDown ? 'descending' : 'ascending') : null,
    },
    canSort
      ? h('a', { href: link(name, { ...params, page: null, sort, desc: next || null }) }, label)
      : label,
  );
}

/** The tabs of a page; the first is its default. */
export function tabs(name, params, labels) {
  const [first] = Object.keys(labels);
  return h(
    'nav',
    { class: 'tabs', 'aria-label': 'Parts of this page' },
    Object.entries(labels).map(([tab, label]) =>
      h(
        'a',
        {
          href: link(name, { name: params.name, tab: tab === first ? null : tab }),
          'aria-current': (params.tab || first) === tab ? 'page' : null,
        },
        label,
      ),
    ),
  );
}

/** The search field of a list. */
export function filter(params, label) {
  return h('input', {
    type: 'search',
    name: 'q',
    value: params.q,
    placeholder: label,
    'aria-label': label,
    'data-do': 'filter',
    autocomplete: 'off',
    spellcheck: 'false',
  });
}

/** A button that opens a form above the page, so that nothing moves. */
export const panel = (label, ...content) =>
  h(
    'details',
    { class: 'panel', name: 'panel', 'data-key': label }, // the name keeps only one open
    h('summary', {}, label),
    h('div', { class: 'sheet' }, content),
  );

const READ_ONLY = 'This console is read-only. Set milena.http.write=true to allow changes.';

/** Stands for an action in a read-only console. */
export const locked = (label) =>
  h('button', { class: 'locked', disabled: true, title: READ_ONLY }, label);

/** Says why the buttons are disabled, also to those who have no pointer. */
export const readOnly = () =>
  h('span', { class: 'quiet', title: READ_ONLY }, 'Read-only (milena.http.write)');

/** A panel whose form changes the cluster. */
export const change = (app, label, ...content) =>
  app.session.write ? panel(label, ...content) : locked(label);

export const line = (...parts) =>
  h(
    'p',
    { class: 'facts' },
    parts.filter(Boolean).map((part) => h('span', {}, part)),
  );

const SOURCES = {
  topic: 'set here',
  broker: 'set here',
  cluster: 'set for all brokers',
  file: 'in the broker’s file',
  default: 'default',
};

/** The settings of a topic or a broker. */
export function settings(data, params, app, own) {
  const words = (params.q || '').toLowerCase();
  const rows = data.settings.filter(
    (row) => row.name.includes(words) && (words || params.all || row.source !== 'default'),
  );
  return [
    h(
      'div',
      { class: 'tools' },
      filter(params, 'Find a setting'),
      h(
        'label',
        {},
        h('input', { type: 'checkbox', name: 'all', checked: !!params.all, 'data-do': 'filter' }),
        'Show defaults',
      ),
      !app.session.write && locked('Change a setting'),
    ),
    rows.length
      ? h(
          'dl',
          { class: 'settings' },
          rows.map((row) =>
            h(
              'div',
              { 'data-key': row.name },
              h('dt', {}, row.name),
              h(
                'dd',
                {},
                app.session.write && !row.isReadOnly
                  ? h(
                      'form',
                      { 'data-do': 'set', 'data-own': own, 'data-name': row.name },
                      h('input', {
                        name: 'value',
                        value: row.value ?? '',
                        placeholder: row.isSecret ? 'secret' : '',
                        type: row.isSecret ? 'password' : 'text',
                        autocomplete: row.isSecret ? 'new-password' : 'off',
                        required: row.isSecret,
                        'aria-label': row.name,
                      }),
                      h('button', {}, 'Save'),
                      row.isOwn &&
                        h('button', { name: 'remove', formnovalidate: true }, 'Use default'),
                    )
                  : h('code', {}, row.isSecret ? '(secret)' : (row.value ?? '(none)') || '(empty)'),
                h('span', { class: 'quiet' }, SOURCES[row.source]),
                row.about && h('p', { class: 'about' }, row.about),
              ),
            ),
          ),
        )
      : h(
          'div',
          { class: 'empty' },
          words
            ? 'No setting has this in its name.'
            : 'Nothing is set here: all settings have their defaults.',
        ),
  ];
}

const SETTING_LOSS = { title: 'This change may delete records', label: 'Save and delete records' };

/** Saves a setting from its form. The node rejects a change that deletes records until it is confirmed. */
export async function set(event, form, app, params) {
  event.preventDefault();
  const isRemoved = event.submitter?.name === 'remove';
  const change = { [form.dataset.name]: isRemoved ? null : form.elements.value.value };
  const save = async (confirm) => {
    try {
      await app.ask(`${form.dataset.own}/settings`, { name: params.name, confirm }, change);
      tell(isRemoved ? 'Default restored.' : 'Saved.');
      if (isRemoved) form.reset();
    } catch (failure) {
      if (!failure.effects) tell(failure.message, true);
      else if (await confirmLoss({ ...SETTING_LOSS, effects: failure.effects })) await save(true);
      else form.reset();
    }
  };
  await save();
}

/**
 * Asks whether records may be deleted. The button never has the focus, so Enter deletes nothing.
 *
 * @param name must be typed first, if it is given
 */
export function confirmLoss({ title, effects, label, name }) {
  document.querySelector('dialog')?.close();
  const proceed = h('button', { class: 'danger', value: 'confirm', disabled: !!name }, label);
  const typed = name && h('input', { autofocus: true, autocomplete: 'off', spellcheck: 'false' });
  typed?.addEventListener('input', () => (proceed.disabled = typed.value !== name));
  const dialog = h(
    'dialog',
    { role: 'alertdialog', 'aria-labelledby': 'loss-title', 'aria-describedby': 'loss' },
    h('h2', { id: 'loss-title' }, title),
    h(
      'div',
      { id: 'loss' },
      effects.map((effect) => h('p', {}, effect)),
    ),
    typed && h('label', {}, h('span', {}, 'To confirm, type ', h('code', {}, name)), typed),
    h('form', { method: 'dialog' }, h('button', { autofocus: !name }, 'Cancel'), proceed),
  );
  // Outside of the body, where a live update would remove it.
  document.documentElement.append(dialog);
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.addEventListener('close', () => {
      dialog.remove();
      resolve(dialog.returnValue === 'confirm');
    });
  });
}

// It is there from the beginning, since screen readers announce only what changes.
const note = h('div', { id: 'note', role: 'status' });
document.documentElement.append(note);

/** A short message at the edge of the window. */
export function tell(text, isBad) {
  note.replaceChildren(h('p', { class: isBad ? 'bad' : '' }, text));
  clearTimeout(tell.timer);
  tell.timer = setTimeout(() => note.replaceChildren(), isBad ? 10000 : 3000);
}
