// The forms that change a subject: a new version, which is checked first, and its compatibility.
import { h } from './dom.js';
import { indented } from './format.js';
import { change, tell } from './parts.js';

export const TYPES = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

const LEVELS = ['BACKWARD', 'FORWARD', 'FULL'].flatMap((each) => [each, `${each}_TRANSITIVE`]);

/** The schema that was checked, with the `reasons` against it; null once the form is edited. */
let checked = null;

export function forgetCheck() {
  checked = null;
}

/** @param from the version that the form starts with, or only a `subject` */
export function registration(app, from) {
  const { subject = '', version, type, text = '', references = [] } = from;
  return change(
    app,
    type ? 'Register a version' : 'Register a schema',
    h(
      'form',
      { 'data-do': 'check', 'data-edit': 'uncheck', 'data-key': `${subject} ${version}` },
      h(
        'label',
        {},
        'Subject',
        h('input', { name: 'subject', value: subject, required: true, placeholder: 'orders-value' }),
      ),
      h(
        'label',
        {},
        'Type',
        h(
          'select',
          { name: 'type' },
          Object.entries(TYPES).map(([value, label]) =>
            h('option', { value, selected: value === type }, label),
          ),
        ),
      ),
      h(
        'label',
        { class: 'wide' },
        'Schema',
        h(
          'textarea',
          { name: 'schema', rows: 8, required: true, spellcheck: 'false' },
          indented(text) ?? text,
        ),
      ),
      h(
        'label',
        { class: 'wide' },
        'References',
        h(
          'textarea',
          { name: 'references', rows: 2, placeholder: '[{"name": …, "subject": …, "version": 1}]' },
          references.length ? JSON.stringify(references) : '',
        ),
      ),
      h('button', {}, 'Check'),
      checked?.reasons?.length === 0 && [
        h('button', { type: 'button', class: 'main', 'data-do': 'register' }, 'Register'),
        h('span', { role: 'status' }, 'The schema is valid and compatible.'),
      ],
    ),
    checked?.reasons?.length > 0 &&
      h(
        'div',
        { class: 'notice bad', role: 'alert' },
        h('strong', {}, 'This schema can’t be registered'),
        checked.reasons.map((reason) => h('p', {}, reason)),
      ),
  );
}

export const compatibility = (app, shown) =>
  change(
    app,
    'Set compatibility',
    h(
      'form',
      { 'data-do': 'compatibility', 'data-subject': shown.subject },
      h(
        'label',
        {},
        'Compatibility of new versions',
        h(
          'select',
          { name: 'level' },
          [...LEVELS, 'NONE'].map((level) =>
            h('option', { selected: level === shown.compatibility }, level),
          ),
        ),
      ),
      h('button', { class: 'main' }, 'Save'),
    ),
  );

function parsedReferences(text) {
  try {
    return JSON.parse(text || '[]');
  } catch {
    throw new Error('The references are not valid JSON.');
  }
}

export const schemaActions = {
  async check(event, form, app) {
    event.preventDefault();
    const { subject, type, schema, references } = form.elements;
    const mine = (checked = { subject: subject.value });
    try {
      mine.body = {
        schemaType: type.value,
        schema: schema.value,
        references: parsedReferences(references.value),
      };
      mine.reasons = (await app.ask('subject/check', { subject: mine.subject }, mine.body)).reasons;
    } catch (failure) {
      mine.reasons = [failure.message];
    }
    app.draw();
    form.parentElement.lastChild.scrollIntoView({ block: 'nearest' });
  },
  uncheck(event, form, app) {
    forgetCheck();
    app.draw();
  },
  async register(event, button, app) {
    const { subject, body } = checked;
    try {
      const { id, version } = await app.ask('subject/register', { subject }, body);
      tell(`The schema is version ${version} of ${subject}, with id ${id}.`);
      button.closest('details').open = false;
      app.go('subject', { subject, version });
    } catch (failure) {
      tell(failure.message, true);
    }
  },
  async compatibility(event, form, app) {
    event.preventDefault();
    try {
      const body = { compatibility: form.elements.level.value };
      await app.ask('subject/config', { subject: form.dataset.subject }, body);
      tell('Saved.');
      form.closest('details').open = false;
    } catch (failure) {
      tell(failure.message, true);
    }
  },
};
