// The subjects of the registry or of a topic: one version at a time, with its changes.
import { h } from './dom.js';
import { count, time } from './format.js';
import { line, link, table } from './parts.js';
import { TYPES, compatibility, forgetCheck, registration, schemaActions } from './registration.js';

const TAGS = { '+': 'ins', '-': 'del', ' ': 'span' };

const COLUMNS = [
  { label: 'Subject', sort: 'name' },
  { label: 'Type', sort: 'type' },
  { label: 'Latest version', sort: 'version', kind: 'number', desc: true },
  { label: 'Schema id', sort: 'id', kind: 'number opt', desc: true },
  { label: 'Compatibility', kind: 'opt' },
];

export const subjects = {
  source: ({ sort, desc, page }) => ['subjects', { sort, desc, page }],
  opened: forgetCheck,
  actions: schemaActions,
  view: (data, params, app) => [
    h('div', { class: 'title' }, h('h1', {}, 'Schemas')),
    h('div', { class: 'tools' }, registration(app, {})),
    table(COLUMNS, data.subjects, params, 'subjects', cells, 'There is no subject to show.'),
  ],
};

const cells = ({ name, type, version, id, compatibility }) => [
  h('td', { class: 'name' }, h('a', { href: link('subject', { subject: name }) }, name)),
  h('td', {}, TYPES[type]),
  h('td', { class: 'number' }, String(version)),
  h('td', { class: 'number opt' }, String(id)),
  h('td', { class: 'opt' }, compatibility),
];

export const subject = {
  source: ({ subject, version, base }) => ['subject', { subject, version, base }],
  opened: forgetCheck,
  actions: schemaActions,
  view: ({ shown }, params, app) => [
    h('div', { class: 'title' }, h('h1', {}, shown.subject)),
    tools(shown, app),
    ...history(shown, 'subject', {}),
  ],
};

const tools = (shown, app) =>
  h('div', { class: 'tools' }, compatibility(app, shown), registration(app, shown));

export function schemas({ subjects, shown }, { name, tab }, app) {
  if (!shown) {
    return [
      h('div', { class: 'tools' }, registration(app, { subject: `${name}-value` })),
      h('div', { class: 'empty' }, 'This topic has no schema.'),
    ];
  }
  return [
    tools(shown, app),
    choices('Subject', subjects, 'subject', shown, 'topic', { name, tab }),
    ...history(shown, 'topic', { name, tab }),
  ];
}

function history(shown, page, params) {
  const { subject, version, versions } = shown;
  const others = versions.filter((each) => each !== version);
  return [
    choices('Version', versions, 'version', shown, page, { ...params, subject }),
    others.length > 0 &&
      choices('Compared with', others, 'base', shown, page, { ...params, subject, version }),
    line(TYPES[shown.type], `schema id ${shown.id}`, `compatibility ${shown.compatibility}`),
    h(
      'pre',
      { class: 'diff' },
      shown.lines.map((text) => h(TAGS[text[0]], {}, text)),
    ),
    shown.omittedLines > 0 &&
      h('p', { class: 'quiet' }, `${count(shown.omittedLines, 'more line')} omitted.`),
  ];
}

export const invalidRecords = (invalid) =>
  h(
    'div',
    { class: 'notice warn', role: 'status' },
    h('strong', {}, `${count(invalid.count, 'record')} failed schema validation`),
    h('p', {}, `This topic ${invalid.rejected ? 'rejects' : 'counts and stores'} such records.`),
    h('p', {}, `The last one was at ${time(invalid.lastTimeMs).slice(0, 19)}.`),
    h('p', {}, invalid.lastReason),
  );

/** A row of links, each of which adds one value of `parameter` to `params`. */
const choices = (label, values, parameter, shown, page, params) =>
  h(
    'nav',
    { class: 'choices', 'aria-label': label },
    h('span', { class: 'quiet' }, label),
    values.map((value) =>
      h(
        'a',
        {
          href: link(page, { ...params, [parameter]: value }),
          'aria-current': value === shown[parameter] ? 'true' : null,
        },
        String(value),
      ),
    ),
  );
