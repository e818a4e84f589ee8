/** Shortens project names for the start of a feed row, so that the title keeps most of a narrow sidebar. */
import { groupBy } from '../../core/base/group-by';

const MAX_LENGTH = 11;

/** The numbers of leading characters to keep, best first. The rest of the room goes to the end of the name. */
const HEAD_LENGTHS = [10, 5, 0, 7, 3];

const shorten = (name: string, headLength: number): string =>
  `${name.slice(0, headLength)}…${name.slice(name.length - (MAX_LENGTH - 1 - headLength))}`;

/** Maps each name to a short name that no other name has. A name that can't be told apart when shortened stays whole. */
export function shortenNames(names: Iterable<string>): ReadonlyMap<string, string> {
  const shortNames = new Map([...names].map((name) => [name, name]));
  let longNames = [...shortNames.keys()].filter((name) => name.length > MAX_LENGTH);
  for (const headLength of HEAD_LENGTHS) {
    const groups = [...groupBy(longNames, (name) => shorten(name, headLength))];
    for (const [shortName, [name = '', ...others]] of groups) if (others.length === 0) shortNames.set(name, shortName);
    longNames = groups.flatMap(([, group]) => (group.length > 1 ? group : []));
  }
  return shortNames;
}
