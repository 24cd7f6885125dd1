// The form that sends a record.
import { h } from './dom.js';
import { base64, header, isCut } from './export.js';
import { change } from './parts.js';

export function sender(data, app) {
  const check = (name, label, checked) =>
    h('label', { class: 'wide check' }, h('input', { name, type: 'checkbox', checked }), label);
  const area = (name, label, rows, placeholder) =>
    h('label', { class: 'wide' }, label, h('textarea', { name, rows, placeholder, spellcheck: 'false' }));
  return change(
    app,
    'Send a record',
    h(
      'form',
      { 'data-do': 'send', 'data-key': data.name },
      h('label', {}, 'Key', h('input', { name: 'key', placeholder: 'none' })),
      h(
        'label',
        {},
        'Partition',
        h('input', { name: 'partition', type: 'number', min: 0, placeholder: 'by key' }),
      ),
      area('value', 'Value', 4),
      area('headers', 'Headers', 3, 'name=value, one per line'),
      check('tombstone', 'Tombstone: send a null value'),
      data.hasSchema && check('encode', 'Encode the JSON with the topic’s latest schemas', true),
      h('button', { class: 'main' }, 'Send'),
    ),
  );
}

/** Whether the form can hold all of this record. */
export const canCopy = (record, data) =>
  !isCut(record) &&
  !!record.value &&
  ![record.key, record.value].some((part) => part?.hex) &&
  (record.value.decoded ? data.hasSchema : !record.key?.decoded);

/**
 * What each form was filled with, by the text that it shows. Fields change line ends and can't
 * hold bytes, so whatever is left unedited is sent from here.
 */
const originals = new WeakMap();

export function fill(form, record) {
  const { key, value, headers, tombstone, encode } = form.elements;
  key.value = record.key?.text ?? '';
  value.value = record.value.text;
  const lines = record.headers.map(headerLine);
  headers.value = lines.join('\n');
  tombstone.checked = false;
  if (encode) encode.checked = record.value.decoded;
  originals.set(form, {
    key: new Map([[key.value, record.key?.text]]),
    value: new Map([[value.value, record.value.text]]),
    headers: new Map(lines.map((line, i) => [line, header(record.headers[i])])),
  });
  form.closest('details').open = true;
  value.focus();
}

function headerLine({ name, value }) {
  const line = value ? `${name}=${value.text ?? `base64:${base64(value.hex)}`}` : `${name} (null)`;
  return line.replaceAll('\r', '\\r').replaceAll('\n', '\\n');
}

/** The body of the request. Fails with a message if the form contradicts itself. */
export function entered(form) {
  const { key, value, headers, partition, tombstone, encode } = form.elements;
  const original = originals.get(form);
  if (tombstone.checked && value.value !== '') {
    throw new Error('A tombstone has no value. Clear the value or the checkbox.');
  }
  return {
    key: original?.key.get(key.value) ?? (key.value || null),
    value: tombstone.checked ? null : (original?.value.get(value.value) ?? value.value),
    headers: headers.value
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => original?.headers.get(line) ?? typedHeader(line)),
    encode: encode?.checked,
    partition: partition.value === '' ? null : Number(partition.value),
  };
}

function typedHeader(line) {
  const at = line.indexOf('=');
  if (at < 0) throw new Error(`Write the header “${line.slice(0, 100)}” as name=value.`);
  return { name: line.slice(0, at), value: line.slice(at + 1) };
}
