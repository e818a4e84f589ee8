/**
 * Groups decision records into series, so that a new record gets the next number of the right one.
 *
 * A "series" is the records that share a prefix and a run of numbers, such as `WEB-001` and `WEB-002`. One folder can
 * have several series, and one series can span several "topics", which are subfolders such as `docs/adr/payments`.
 */

import { getParent } from '../../base/parent-folder';
import { findHome, getFolderStatus, getName, isLogName, isSerialName } from './paths';

export interface NamedRecord {
  readonly path: string;
  readonly label?: string | undefined;
  readonly date?: string | undefined;
}

export interface Series<R extends NamedRecord> {
  /** The folder below which its records are, or the file of a log. */
  readonly home: string;
  /** What its labels start with, such as `ADR-`. Empty if its records have no numbers. */
  readonly prefix: string;
  readonly records: readonly R[];
  /** Whether a file with the same prefix would belong to it. */
  readonly covers: (file: string) => boolean;
}

/** Some teams give each topic a block of numbers, such as 100 to 199. */
const BLOCK_SIZE = 100;

/** Returns the number in a record's label: 12 for `ADR-12`, and NaN if it has none. */
export const getSerial = ({ label = '' }: NamedRecord): number => Number(/-(\d+)$/.exec(label)?.[1]);

/** Returns the folder that a record is filed under, which is neither its own folder nor one for a status. */
export function getTopic(file: string): string {
  const parent = getParent(file);
  const hasOwnFolder = !isSerialName(getName(file)) && isSerialName(getName(parent));
  const folder = hasOwnFolder ? getParent(parent) : parent;
  return getFolderStatus(getName(folder)) === undefined ? folder : getParent(folder);
}

const getHome = (topic: string): string => findHome(topic)?.path ?? topic.split('/', 1).join();

/**
 * Finds the topic folders that have their own numbering. Such a folder either has a block that starts at a number such
 * as 200 or 201, or starts again near 1 and mostly repeats the numbers of other folders.
 */
function findSeparateTopics(topics: ReadonlyMap<string, readonly NamedRecord[]>): ReadonlySet<string> {
  const runs = [...topics].map(([topic, records]) => ({ topic, numbers: [...new Set(records.map(getSerial))] }));
  const uses = Map.groupBy(
    runs.flatMap(({ numbers }) => numbers),
    (value) => value,
  );
  const descending = [...uses.keys()].sort((a, b) => b - a);

  const isSeparate = ({ numbers }: (typeof runs)[number]): boolean => {
    const first = numbers.reduce((a, b) => Math.min(a, b));
    if (first >= BLOCK_SIZE) return first % BLOCK_SIZE <= 1 && !uses.has(first - 1) && !uses.has(first - 2);
    if (Number.isNaN(first) || first > 2) return false;

    const topicNumbers = new Set(numbers);
    const isShared = (value: number): boolean => uses.get(value)?.length !== 1;
    const otherMax = descending.find((value) => !topicNumbers.has(value) || isShared(value)) ?? 0;
    const sharedCount = numbers.filter(isShared).length;
    // A few shared numbers are duplicates.
    return sharedCount >= first && 2 * sharedCount > numbers.filter((value) => value <= otherMax).length;
  };

  return new Set(runs.filter(isSeparate).map(({ topic }) => topic));
}

/** Whether a home is only a topic at the project's root, such as `storage`, and not a folder such as `adr` or a log. */
const isRootTopic = (home: string): boolean => !home.includes('/') && findHome(home) === undefined && !isLogName(home);

/** Joins the series of the topic folders at the root that share one run of numbers. They all have the same prefix. */
function joinRootTopics<R extends NamedRecord>(series: readonly Series<R>[]): readonly Series<R>[] {
  const atRoot = series.filter(({ home, prefix }) => prefix !== '' && isRootTopic(home));
  const separate = findSeparateTopics(new Map(atRoot.map(({ home, records }) => [home, records])));
  const topics = atRoot.filter(({ home }) => !separate.has(home));
  const [first, second] = topics;
  if (first === undefined || second === undefined) return series;

  const isNewTopic = (topic: string): boolean => isRootTopic(topic) && !separate.has(topic);
  const joined: Series<R> = {
    home: '',
    prefix: first.prefix,
    records: topics.flatMap(({ records }) => records),
    covers: (file) => isNewTopic(getTopic(file)) || topics.some(({ covers }) => covers(file)),
  };
  return [joined, ...series.filter((other) => !topics.includes(other))];
}

/** Groups records by their label's prefix, then by their home, and then splits off the separately numbered topics. */
export function listSeries<R extends NamedRecord>(records: readonly R[]): Series<R>[] {
  const getPlace = ({ path }: R): string => (isLogName(getName(path)) ? path : getTopic(path));
  const byPrefix = Map.groupBy(records, ({ label = '' }) => label.slice(0, label.lastIndexOf('-') + 1));

  const series: Series<R>[] = [];
  for (const [prefix, group] of byPrefix) {
    const withPrefix: Series<R>[] = [];
    const topicsByHome = Map.groupBy([...Map.groupBy(group, getPlace)], ([topic]) => getHome(topic));
    for (const [home, topics] of topicsByHome) {
      const separate = findSeparateTopics(new Map(topics));
      /** Returns the topic if it has its own run of numbers, and undefined if it shares its home's. */
      const getRun = (topic: string): string | undefined => (topic !== home && separate.has(topic) ? topic : undefined);
      for (const [run, members] of Map.groupBy(topics, ([topic]) => getRun(topic))) {
        withPrefix.push({
          home: run ?? home,
          prefix,
          records: members.flatMap(([, inTopic]) => inTopic),
          covers: (file: string) => getHome(getTopic(file)) === home && getRun(getTopic(file)) === run,
        });
      }
    }
    series.push(...joinRootTopics(withPrefix));
  }
  return series;
}

/** This many records show that a team has moved on to another series. */
const MIN_SUCCESSORS = 3;

/** Whether the team has moved on to a series: several of its records are newer than all of the other series'. */
function isLatest(series: Series<NamedRecord>, rivals: readonly Series<NamedRecord>[]): boolean {
  const listDates = ({ records }: Series<NamedRecord>): string[] =>
    records.map(({ date }) => date).filter((date) => date !== undefined);
  const lastOther = rivals
    .filter((rival) => rival !== series)
    .flatMap(listDates)
    .sort()
    .at(-1);
  return lastOther !== undefined && listDates(series).filter((date) => date > lastOther).length >= MIN_SUCCESSORS;
}

/**
 * Chooses the series for a new record in a folder: that of a record which it replaces, or else the one that the team
 * has moved on to, or else the folder's largest.
 */
export function chooseSeries<R extends NamedRecord>(
  records: readonly R[],
  folder: string,
  replacedPaths: readonly string[],
): Series<R> | undefined {
  const file = folder === '.' ? '0001-new.md' : `${folder}/0001-new.md`;
  const countInFolder = (series: Series<R>): number =>
    series.records.filter(({ path }) => getTopic(path) === getTopic(file)).length;
  const candidates = listSeries(records)
    .filter(({ covers }) => covers(file))
    .sort((a, b) => countInFolder(b) - countInFolder(a) || b.records.length - a.records.length);
  const isReplaced = ({ path, label }: R): boolean => label !== undefined && replacedPaths.includes(path);
  const inFolder = candidates.filter((series) => countInFolder(series) > 0);
  return (
    candidates.find((series) => series.records.some(isReplaced)) ??
    inFolder.find((series) => isLatest(series, inFolder)) ??
    candidates[0]
  );
}
