// Saves the records of a search as a file. The browser collects them, page by page.
import { count, number } from './format.js';

const RECORDS_MAX = 10000;
const BYTES_MAX = 50e6;
export const LIMIT = `${number(RECORDS_MAX)} records or ${BYTES_MAX / 1e6} MB`;
export const UNDECODED = 'The filter skipped records that name a schema but can’t be decoded.';

const FORMATS = {
  jsonl: { type: 'application/jsonl', head: '', line: jsonLine },
  csv: {
    type: 'text/csv',
    // Without the byte order mark, Excel doesn't read UTF-8.
    head: '\ufeffpartition,offset,timestamp,key,value,headers,transaction\r\n',
    line: csvLine,
  },
};

/**
 * Runs the search again, and downloads its records, oldest first.
 *
 * @param job gets the progress in `found`; `isStopped` ends the search
 * @returns a message for the user
 */
export async function exportRecords(app, question, format, job) {
  const { type, head, line } = FORMATS[format];
  const lines = [];
  let size = 0;
  let undecoded = 0;
  let waiting = [];
  let next = null;
  do {
    if (!waiting.length) {
      const page = await app.ask('topic/records', { ...question, export: true, limit: 100, next });
      ({ records: waiting, next } = page);
      undecoded += page.undecoded;
      app.draw();
    }
    if (waiting.length) {
      const text = line(await whole(app, question.name, waiting.shift()), question.name);
      size += new TextEncoder().encode(text).length;
      job.found = lines.push(text);
    }
  } while ((waiting.length || next) && !job.isStopped && job.found < RECORDS_MAX && size < BYTES_MAX);
  if (!question.from) lines.reverse();
  const hasMore = waiting.length > 0 || !!next;
  const suffix = hasMore || undecoded ? '-partial' : '';
  download(`${question.name}${suffix}.${format}`, [head, ...lines], type);
  const reason = job.isStopped ? 'You stopped the export' : `The limit is ${LIMIT}`;
  return (
    `Exported ${count(lines.length, 'record')}.` +
    (undecoded ? ` ${UNDECODED}` : '') +
    (hasMore ? ` ${reason}, so there may be more. 'milena consume' has no limit.` : '')
  );
}

export const isCut = ({ key, value, headers }) =>
  [key, value, ...headers.map((each) => each.value)].some((part) => part?.cut);

/** A page has only the start of a large record. */
async function whole(app, name, record) {
  if (!isCut(record)) return record;
  const { partition, offset } = record;
  const one = { name, partition, from: `offset:${offset}`, export: true, limit: 1 };
  const [found] = (await app.ask('topic/records', one)).records;
  if (found?.offset === offset && !isCut(found)) return found;
  throw new Error(
    `Nothing was exported: offset ${offset} of partition ${partition} is larger than 10 MiB, ` +
      "or was just deleted. Use 'milena consume'.",
  );
}

function download(name, parts, type) {
  const href = URL.createObjectURL(new Blob(parts, { type }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
}

export const base64 = (hex) =>
  btoa(hex.replace(/../g, (byte) => String.fromCharCode(parseInt(byte, 16))));

/** A key or a value, in the JSON that 'milena produce' and the node read. */
export const field = (name, part) =>
  part?.hex ? { [`${name}_base64`]: base64(part.hex) } : { [name]: part?.text ?? null };

export const header = ({ name, value }) => ({ name, ...field('value', value) });

/** As 'milena consume --format json --decode'. Decoded JSON isn't parsed: numbers would be rounded. */
function jsonLine({ partition, offset, timestamp, key, value, headers, transaction }, topic) {
  const members = (object) => JSON.stringify(object).slice(1, -1);
  const part = (name, shown) =>
    shown?.decoded ? `"${name}":${shown.text.replace(/[\r\n]/g, ' ')}` : members(field(name, shown));
  return `{${[
    members({ topic, partition, offset, timestamp, transaction: transaction?.toLowerCase() }),
    part('key', key),
    part('value', value),
    members({ headers: headers.map(header) }),
  ].join(',')}}\n`;
}

function csvLine({ partition, offset, timestamp, key, value, headers, transaction }) {
  const text = (part) => part && (part.text ?? `base64:${base64(part.hex)}`);
  const time = new Date(timestamp).toJSON() ?? timestamp;
  const list = headers.length ? JSON.stringify(headers.map(header)) : null;
  const cells = [text(key), text(value), list, transaction?.toLowerCase()].map(cell);
  return [partition, offset, time, ...cells].join(',') + '\r\n';
}

/** The months and weekdays in English and in the user's language. These 12 dates include all. */
const DATE_WORDS = ['en', undefined].flatMap((locale) =>
  Array.from({ length: 12 }, (_, month) => new Date(2001, month)).flatMap((date) =>
    [{ month: 'long' }, { weekday: 'long' }].map((part) => date.toLocaleString(locale, part).toLowerCase()),
  ),
);
const DATE_CHARS_MAX = 60;

const isDateWord = (word) =>
  /^[ap]m$/.test(word) || (word.length > 2 && DATE_WORDS.some((each) => each.startsWith(word)));

/** Spreadsheets keep a cell that starts with a letter or a bracket, unless it is a boolean or a date. */
const isConverted = (text) =>
  !/^[\p{L}{[]/u.test(text) ||
  /^(true|false)\s*$/i.test(text) ||
  (text.length < DATE_CHARS_MAX &&
    /^\p{L}.*\d/u.test(text) &&
    text.toLowerCase().match(/\p{L}+/gu).every(isDateWord));

/**
 * A spreadsheet that expects semicolons ignores our quotes, and starts a cell after each semicolon
 * and line break. A sign before plain words and numbers, as in a list, can't call anything there.
 */
const INNER_FORMULA = /([;\r\n][\t "]*)(?=[=@]|[+-](?![\p{L}\d ,.-]{0,1000}([;\r\n]|$)))/gu;

/** An apostrophe keeps a formula, a number or a date as text. Null is an empty cell. */
function cell(text) {
  if (text === null || text === undefined) return '';
  const inert = text.replace(INNER_FORMULA, "$1'");
  return `"${isConverted(text) ? "'" : ''}${inert.replaceAll('"', '""')}"`;
}
