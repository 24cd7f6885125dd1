// The schemas of a topic: one version at a time, with its changes.
import { h } from './dom.js';
import { count, time } from './format.js';
import { line, link } from './parts.js';

const TYPES = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };
const TAGS = { '+': 'ins', '-': 'del', ' ': 'span' };

export function schemas({ subjects, shown }, { name, tab }) {
  if (!shown) {
    return h(
      'div',
      { class: 'empty' },
      h('p', {}, 'This topic has no schema. To add one:'),
      h('code', {}, `milena schemas register ${name}-value FILE`),
    );
  }
  const { subject, version, versions } = shown;
  const others = versions.filter((each) => each !== version);
  return [
    choices('Subject', subjects, 'subject', shown, { name, tab }),
    choices('Version', versions, 'version', shown, { name, tab, subject }),
    others.length > 0 &&
      choices('Compared with', others, 'base', shown, { name, tab, subject, version }),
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
const choices = (label, values, parameter, shown, params) =>
  h(
    'nav',
    { class: 'choices', 'aria-label': label },
    h('span', { class: 'quiet' }, label),
    values.map((value) =>
      h(
        'a',
        {
          href: link('topic', { ...params, [parameter]: value }),
          'aria-current': value === shown[parameter] ? 'true' : null,
        },
        String(value),
      ),
    ),
  );
