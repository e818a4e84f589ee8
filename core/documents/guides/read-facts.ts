/** Finds a guide's status, owner and review dates in its front matter. */

import { findDate } from '../../model/context-files/dates';
import { classifyStatusText } from '../../model/fields/status';
import type { GuideFacts } from '../../model/protocol/guide-search';

/** A longer value is left out. If it were cut, a mirror wouldn't recognize a secret or an erased line in it. */
const MAX_FACT_LENGTH = 200;

/**
 * The names of the fields for each fact, in order of preference. They have no `_` or `-` here, so that `last_reviewed`
 * and `lastReviewed` are the same.
 */
const NAMES = {
  status: 'status lifecycle docstatus',
  deprecation:
    'deprecated deprecated.since deprecated.message obsolete archived retired outdated superseded supersededby replacedby',
  owner:
    'owner owners ownedby owner.name owner.team owners.name owner.slack owner.email ownerteam ownerslack owneremail maintainer maintainers maintainers.name',
  reviewed:
    'lastreviewedon lastreviewedat lastreviewed lastreview lastreviewdate lastrevieweddate reviewed reviewedon reviewedat lastverified verified.at',
  due: 'staleafter reviewby reviewdue reviewagainat nextreview nextreviewdate',
  date: 'reviewdate',
  interval: 'reviewin reviewevery',
};

const NOT_SET = /^(?:false|no?|off|0|none|n\/a|tbd|-)$/i;

/** Returns the latest day in a list of dates. It skips an ambiguous one, such as `05/02/2026`. */
function toDay(text = ''): string | undefined {
  const days: string[] = [];
  for (const item of text.split(/, (?=\d{4}-)/)) {
    const date = findDate(item);
    if (date !== undefined && !date.alternativeDay) days.push(date.day.slice(0, 'YYYY-MM-DD'.length));
  }
  return days.sort().at(-1);
}

/** @param interval such as `6 months` */
function addInterval(day: string | undefined, interval = ''): string | undefined {
  const [, count, unit = ''] = /^(\d{1,3}) ?(day|week|month|year)s?$/.exec(interval.toLowerCase()) ?? [];
  if (day === undefined || count === undefined) return undefined;

  const date = new Date(day);
  const dayOfMonth = date.getUTCDate();
  if (unit === 'day' || unit === 'week') date.setUTCDate(dayOfMonth + Number(count) * (unit === 'week' ? 7 : 1));
  else {
    date.setUTCMonth(date.getUTCMonth() + Number(count) * (unit === 'year' ? 12 : 1));
    // A month after January 31 is the end of February.
    if (date.getUTCDate() !== dayOfMonth) date.setUTCDate(0);
  }
  return /^\d{4}-\d\d-\d\d/.exec(date.toISOString())?.[0];
}

const keepShort = (text: string | undefined): string | undefined =>
  text !== undefined && text.length <= MAX_FACT_LENGTH ? text.toWellFormed() : undefined;

/** @returns undefined if the fields state none */
export function readFacts(fields: ReadonlyMap<string, string>): GuideFacts | undefined {
  if (fields.size === 0) return undefined;
  // Hugo and Zola keep a site's own fields in a table.
  const values = new Map(
    [...fields].map(([name, value]) => [name.replaceAll(/^(?:params|extra)\.|[-_ ]/g, ''), value]),
  );
  const listValues = (names: string): string[] =>
    names
      .split(' ')
      .map((name) => values.get(name) ?? '')
      .filter((value) => value !== '');

  const [status] = listValues(NAMES.status);
  const isDeprecated =
    listValues(NAMES.deprecation).some((value) => !NOT_SET.test(value)) ||
    (status !== undefined && classifyStatusText(status) === 'obsolete');
  const reviewed = toDay(listValues(NAMES.reviewed)[0]);
  const facts: GuideFacts = {
    status: keepShort(status),
    deprecated: isDeprecated || undefined,
    owner: keepShort(listValues(NAMES.owner)[0]),
    last_reviewed: reviewed,
    review_due: toDay(listValues(NAMES.due)[0]) ?? addInterval(reviewed, listValues(NAMES.interval)[0]),
    review_date: toDay(listValues(NAMES.date)[0]),
  };

  const stated = Object.entries(facts).filter(([, value]) => value !== undefined);
  return stated.length === 0 ? undefined : Object.fromEntries(stated);
}
