// Saves the records of a search as a file. The browser collects them, page by page.
import { count, number } from './format.js';

const RECORDS_MAX = 10000;
const BYTES_MAX = 50e6;
export const LIMIT = `${number(RECORDS_MAX)} records or ${BYTES_MAX / 1e6} MB`;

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
  let waiting = [];
  let next = null;
  do {
    if (!waiting.length) {
      const page = await app.ask('topic/records', { ...question, export: true, limit: 100, next });
      ({ records: waiting, next } = page);
      app.draw();
    }
    if (waiting.length) {
      const text = line(await whole(app, question.name, waiting.shift()), question.name);
      size += new TextEncoder().encode(text).length;
      job.found = lines.push(text);
    }
  } while ((waiting.length || next) && !job.isStopped && job.found < RECORDS_MAX && size < BYTES_MAX);
  if (!question.from) lines.reverse();
  const isPartial = waiting.length > 0 || !!next;
  download(`${question.name}${isPartial ? '-partial' : ''}.${format}`, [head, ...lines], type);
  const reason = job.isStopped ? 'You stopped the export' : `The limit is ${LIMIT}`;
  return (
    `Exported ${count(lines.length, 'record')}.` +
    (isPartial ? ` ${reason}, so there may be more. 'milena consume' has no limit.` : '')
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

/** Spreadsheets keep a cell that starts with a letter or a bracket, except for these. */
const CONVERTED =
  /^(true|false)\s*$|^(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[\s\d.,/:-]*\d$/i;

/** An apostrophe keeps a formula, a number or a date as text. Null is an empty cell. */
function cell(text) {
  if (text === null || text === undefined) return '';
  const prefix = /^[\p{L}{[]/u.test(text) && !CONVERTED.test(text) ? '' : "'";
  // A spreadsheet that expects semicolons starts a cell in the middle of this one.
  const inert = text.replace(/([;\t\r\n][ "]*)(?=[=+@-])/g, "$1'");
  return `"${prefix}${inert.replaceAll('"', '""')}"`;
}
