// Compares what the node says of a group from one moment to the next.
import { count, duration, number } from './format.js';

const KEPT_MS = 60000;
const STUCK_MS = 10000;
const EVENTS = 50;

const groups = new Map(); // name -> {samples, events}

/** Keeps the last minute of a group's offsets, and notes changes of members and assignments. */
export function remember(data) {
  const known = groups.get(data.name) || { samples: [], events: [], waits: new Map() };
  groups.set(data.name, known);
  const last = known.samples.at(-1);
  if (last && last.nowMs === data.nowMs) return;
  if (last) {
    const texts = compare(last, data);
    known.events = [
      ...texts.map((text) => ({ ms: data.nowMs, text })).reverse(),
      ...known.events,
    ].slice(0, EVENTS);
  }
  const awaited = data.members.filter((member) => member.awaited);
  known.waits = new Map(awaited.map(({ id }) => [id, known.waits.get(id) ?? data.nowMs]));
  known.samples.push(data);
  known.samples = known.samples.filter((sample) => data.nowMs - sample.nowMs <= KEPT_MS);
}

export const events = (name) => groups.get(name)?.events || [];

const MOVING = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling'];
const isMoving = (state) => MOVING.includes(state);
const who = (member) => `${member.instance || member.client} at ${member.host}`;

function compare(before, now) {
  const texts = [];
  const old = new Map(before.members.map((member) => [member.id, member]));
  const present = new Map(now.members.map((member) => [member.id, member]));
  for (const [id, member] of present) if (!old.has(id)) texts.push(`${who(member)} joined.`);
  for (const [id, member] of old) if (!present.has(id)) texts.push(`${who(member)} left.`);
  if (!isMoving(before.state) && isMoving(now.state)) texts.push('A rebalance started.');
  if (isMoving(before.state) && !isMoving(now.state)) texts.push('The rebalance is over.');
  const had = owners(before);
  for (const [partition, id] of owners(now)) {
    const former = had.get(partition);
    if (former !== id) {
      const taker = present.get(id);
      const giver = old.get(former);
      texts.push(
        `${taker.instance || taker.client} got ${partition}${giver ? ` from ${giver.instance || giver.client}` : ''}.`,
      );
    }
  }
  return texts.length > 12 ? [...texts.slice(0, 11), `${texts.length - 11} more changes.`] : texts;
}

function owners({ type, members }) {
  const owned = new Map();
  if (type === 'share') return owned; // several members read the same partition
  for (const { id, partitions } of members) {
    for (const { topic, partition } of partitions) owned.set(`${topic} ${partition}`, id);
  }
  return owned;
}

/** Says in a sentence or two how the group does, and what holds it up. */
export function diagnose(data) {
  const found = [];
  const add = (text, to, isBad = true) => found.push({ text, to, isBad });
  const lost = data.rows.rows.filter(
    (row) => row.position !== null && row.start !== null && row.position < row.start,
  );
  if (lost.length) {
    const records = lost.reduce((sum, row) => sum + row.start - row.position, 0);
    add(
      `${count(records, 'record was', 'records were')} deleted before the group could read that far. Increase retention, or consume faster.`,
    );
  }
  const silent = data.rows.rows.filter((row) => row.end === null);
  if (silent.length) {
    add(
      `${silent[0].topic} ${silent[0].partition} has no leader that responds: the cause is in the brokers, not the group.`,
      {
        label: 'See why',
        address: ['topic', { name: silent[0].topic, tab: 'partitions' }],
      },
    );
  }
  if (isMoving(data.state)) {
    const { waits } = groups.get(data.name);
    const awaited = data.members.filter((member) => member.awaited);
    add(
      'The group is rebalancing. ' +
        (awaited.length
          ? `It is waiting for ${awaited.slice(0, 3).map(who).join(', ')}${awaited.length > 3 ? ` and ${awaited.length - 3} more` : ''}` +
            `, for ${duration(data.nowMs - Math.min(...waits.values()))} so far.`
          : 'New members may still join.'),
    );
  } else if (!data.members.length) {
    if (data.lag > 0)
      add(
        `The group has no members, and ${count(data.lag, 'record waits', 'records wait')}.`,
      );
  } else if (data.lag > 0) {
    slow(data, add);
  }
  if (found.length) return found;
  return [
    { text: data.lag === 0 ? 'The group has read everything.' : verdict(data), isBad: false },
  ];
}

/** Names the member that holds up the group, if there is one. */
function slow(data, add) {
  const { samples } = groups.get(data.name);
  const members = data.members.map((member) => ({ member, ...pace(samples, member.id) }));
  members.sort((a, b) => b.lag - a.lag);
  const [{ member, lag, read, written, seconds, stuckMs, row }] = members;
  const fault = data.slow.find((each) => each.member === member.id);
  if (fault?.isLive) {
    add(`${who(member)} is ${fault.text}.`, null, false);
  } else if (fault?.isHeldBack) {
    add(`${who(member)} is ${fault.text}.`);
  } else if (stuckMs >= STUCK_MS) {
    add(
      `${who(member)} has committed nothing for ${duration(stuckMs)}, though ${count(lag, 'record waits', 'records wait')} for it. ` +
        'It is busy with the record at its committed offset, or stuck.',
      {
        label: 'See that record',
        address: [
          'topic',
          { name: row.topic, partition: row.partition, from: 'offset', at: row.position ?? 0 },
        ],
      },
    );
  } else if (seconds >= 5 && written > read * 1.05 && lag > written) {
    const others = members.slice(1).reduce((sum, each) => sum + each.lag, 0);
    add(
      `${who(member)} ${fault ? `is ${fault.text}` : `falls behind: it reads ${rate(read)} records/s, and producers write ${rate(written)}/s to its partitions`}. ` +
        (members.length > 1 && others < lag / 10
          ? 'The other members keep up.'
          : members.length < data.rows.total
            ? `Up to ${number(data.rows.total)} members can share the work.`
            : `More members won’t help: there ${data.rows.total === 1 ? 'is' : 'are'} only ${count(data.rows.total, 'partition')}.`),
    );
  }
}

const rate = (n) => number(n < 10 ? Math.round(n * 10) / 10 : Math.round(n));

/** How far a member is with its partitions, and how fast it was in the last minute. */
function pace(samples, id) {
  const now = samples.at(-1);
  const rows = now.rows.rows.filter((row) => !id || row.member === id);
  const lag = rows.reduce((sum, row) => sum + (row.lag || 0), 0);
  const then = (sample) =>
    new Map(sample.rows.rows.map((row) => [`${row.topic} ${row.partition}`, row]));
  const grown = (before, field) =>
    rows.reduce((sum, row) => {
      const old = before.get(`${row.topic} ${row.partition}`);
      return sum + (old ? Math.max(0, (row[field] ?? 0) - (old[field] ?? 0)) : 0);
    }, 0);
  const first = then(samples[0]);
  const seconds = (now.nowMs - samples[0].nowMs) / 1000;
  const same = samples.find((sample) => {
    const before = then(sample);
    return (
      grown(before, 'position') === 0 &&
      rows.some(
        (row) =>
          row.lag &&
          before.get(`${row.topic} ${row.partition}`)?.lag &&
          before.get(`${row.topic} ${row.partition}`).member === id,
      )
    );
  });
  return {
    lag,
    seconds,
    read: seconds ? grown(first, 'position') / seconds : 0,
    written: seconds ? grown(first, 'end') / seconds : 0,
    stuckMs: lag && same ? now.nowMs - same.nowMs : 0,
    row: rows.filter((row) => row.lag).sort((a, b) => b.lag - a.lag)[0],
  };
}

function verdict(data) {
  const { read, written, seconds } = pace(groups.get(data.name).samples);
  if (seconds < 5)
    return `${count(data.lag, 'record waits', 'records wait')}. Measuring how fast they are read.`;
  const gain = read - written;
  return gain > written * 0.05 && data.lag > read * 5
    ? `The group catches up: it reads ${rate(read)} records/s and needs about ${duration((1000 * data.lag) / gain)} more.`
    : `The group keeps pace: it reads ${rate(read)} records/s, and producers write ${rate(written)}/s.`;
}
