// The mirrors of one source, and the groups that have moved from it.
import { h } from './dom.js';
import { duration, number } from './format.js';
import { line, link, table } from './parts.js';

const COLUMNS = [
  { label: 'Topic', sort: 'name' },
  { label: 'State', sort: 'state' },
  { label: 'Lag', sort: 'lag', kind: 'number', desc: true },
  { label: 'Behind by', kind: 'number opt' },
  { label: 'Promotion offsets', kind: 'opt' },
];
const SEVERITY = { STOPPED: 'bad', OFFLINE: 'bad', WAITING: 'warn' };

export const mirrors = {
  source: ({ name, sort, desc, page }) => ['mirrors', { name, sort, desc, page }],

  view({ sources, shown }, params) {
    const title = h('div', { class: 'title' }, h('h1', {}, 'Mirrors'));
    if (!shown) return [title, h('div', { class: 'empty' }, 'There is no mirror source to show.')];
    return [
      title,
      h(
        'nav',
        { class: 'tabs', 'aria-label': 'Sources' },
        sources.map((name) =>
          h(
            'a',
            { href: link('mirrors', { name }), 'aria-current': name === shown.name ? 'page' : null },
            name,
          ),
        ),
      ),
      line(`Cluster ${shown.clusterId}`),
      shown.error !== '' && h('p', { class: 'warn' }, `The source is unavailable: ${shown.error}`),
      table(COLUMNS, shown.topics, params, 'mirrors', cells, 'This source has no mirrors.'),
      h(
        'section',
        {},
        h('h2', {}, 'Groups that have moved'),
        shown.movedGroups.length === 0 && h('p', { class: 'quiet' }, 'None yet.'),
        shown.movedGroups.map((name) => h('p', {}, h('a', { href: link('group', { name }) }, name))),
      ),
    ];
  },
};

const cells = ({ name, state, reason, lagRecords, lagMs, promotionOffsets }) => [
  h('td', { class: 'name' }, h('a', { href: link('topic', { name }) }, name)),
  h('td', { class: SEVERITY[state] }, state.toLowerCase() + (reason && `: ${reason}`)),
  h('td', { class: 'number' }, lagRecords < 0 ? '–' : number(lagRecords)),
  h('td', { class: 'number opt' }, lagMs < 0 ? '–' : duration(lagMs)),
  h('td', { class: 'opt' }, promotionOffsets.join(', ')),
];
