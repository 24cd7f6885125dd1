// The list of topics, and the form for a new one.
import { h } from './dom.js';
import { bytes, number, retention } from './format.js';
import { change, filter, link, table, tell } from './parts.js';

const HEALTH = {
  NO_LEADER: ['bad', 'without leader'],
  TOO_FEW_IN_SYNC: ['bad', 'below min ISR'],
  BEHIND: ['warn', 'under-replicated'],
};

const COLUMNS = [
  { label: 'Topic', sort: '' },
  { label: 'Partitions', sort: 'partitions', kind: 'number', desc: true },
  { label: 'Replicas', sort: 'replicas', kind: 'number opt', desc: true },
  { label: 'Size', sort: 'size', kind: 'number', desc: true },
  { label: 'Retention', kind: 'opt' },
  { label: 'State', sort: 'health' },
  { label: 'Relative size', kind: 'opt', bar: 'size' },
];

export const topics = {
  source: ({ q, sort, desc, page, internal }) => [
    'topics',
    { q, sort: sort || 'name', desc, page, internal },
  ],

  view(data, params, app) {
    return [
      h(
        'div',
        { class: 'title' },
        h('h1', {}, 'Topics'),
        h('span', { class: 'quiet' }, number(data.total)),
      ),
      h(
        'div',
        { class: 'tools' },
        filter(params, 'Find a topic'),
        h(
          'label',
          {},
          h('input', {
            type: 'checkbox',
            name: 'internal',
            checked: !!params.internal,
            'data-do': 'filter',
          }),
          'Show internal topics',
        ),
        create(app),
      ),
      table(
        COLUMNS,
        data,
        params,
        'topics',
        (row) => [
          h(
            'td',
            { class: 'name' },
            h('a', { href: link('topic', { name: row.name }) }, row.name),
            row.mirror && h('span', { class: 'quiet' }, ' (mirror)'),
          ),
          h('td', { class: 'number' }, number(row.partitions)),
          h('td', { class: 'number opt' }, number(row.replicas)),
          h('td', { class: row.size ? 'number' : 'number quiet' }, bytes(row.size)),
          h('td', { class: 'opt' }, kept(row)),
          state(row),
        ],
        params.q ? 'No topic has this in its name.' : noTopic(app),
      ),
    ];
  },

  actions: {
    async create(event, form, app) {
      event.preventDefault();
      const { name, partitions, replicas, like } = form.elements;
      const number = (input) => (input.value ? Number(input.value) : -1);
      try {
        await app.ask(
          'topics',
          {},
          {
            name: name.value,
            partitions: number(partitions),
            replicas: number(replicas),
            like: like.value,
          },
        );
        tell(`${name.value} is created.`);
        app.go('topic', { name: name.value });
      } catch (failure) {
        tell(failure.message, true);
      }
    },
  },
};

export const noTopic = (app) =>
  app.session.write
    ? 'There is no topic yet. Create the first one above.'
    : 'There is no topic yet. Create one with: bin/milena topics create NAME';

export const kept = ({ cleanup, retentionMs }) =>
  cleanup === null
    ? '–'
    : cleanup === 'compact'
      ? 'compacted'
      : retention(retentionMs) + (cleanup === 'delete' ? '' : ', compacted');

function state({ health, affected, partitions }) {
  const [kind, text] = HEALTH[health] || ['quiet', 'in sync'];
  return h(
    'td',
    { class: kind + ' state' },
    health === 'FINE' ? text : partitions === 1 ? text : `${number(affected)} ${text}`,
  );
}

export function create(app) {
  return change(
    app,
    'Create a topic',
    h(
      'form',
      { 'data-do': 'create' },
      h(
        'label',
        {},
        'Name',
        h('input', {
          name: 'name',
          required: true,
          maxlength: 249,
          pattern: '[a-zA-Z0-9._\\-]+',
          title: 'Letters, digits, dots, dashes and underscores',
        }),
      ),
      h(
        'label',
        {},
        'Partitions',
        h('input', { name: 'partitions', type: 'number', min: 1, placeholder: 'default' }),
      ),
      h(
        'label',
        {},
        'Replicas',
        h('input', { name: 'replicas', type: 'number', min: 1, placeholder: 'default' }),
      ),
      h('label', {}, 'Copy settings from', h('input', { name: 'like', placeholder: 'another topic' })),
      h('button', { class: 'main' }, 'Create'),
    ),
  );
}
