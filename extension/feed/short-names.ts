/** Shortens project names for the start of a feed row, so that the title keeps most of a narrow sidebar. */
import { groupBy } from '../../core/base/group-by';

/** In average letters. In a 300 px sidebar, this leaves room for 20 characters of the title, even in a wide font. */
const MAX_WIDTH = 9.5;
/** A shorter start doesn't help to recognize a name. */
const MIN_HEAD_LENGTH = 3;

const getLetterWidth = (letter: string): number =>
  'fijlrt.-'.includes(letter) ? 0.55 : 'mw…'.includes(letter) ? 1.55 : 1;

const fits = (text: string): boolean =>
  text.split('').reduce((sum, letter) => sum + getLetterWidth(letter), 0) <= MAX_WIDTH;

/** Builds the longest text that fits, from at most `maxLength` characters of a name. */
function buildLongest(maxLength: number, build: (length: number) => string): string {
  let length = maxLength;
  while (length > 0 && !fits(build(length))) length--;
  return build(length);
}

const keepStart = (name: string): string => buildLongest(name.length, (length) => `${name.slice(0, length)}…`);

const keepEnd = (name: string): string => buildLongest(name.length, (length) => `…${name.slice(name.length - length)}`);

function keepLastWord(name: string): string {
  const word = name.split(/[._-]/).at(-1) ?? '';
  const text = buildLongest(
    name.length - word.length,
    (length) => `${length < MIN_HEAD_LENGTH ? '' : name.slice(0, length)}…${word}`,
  );
  return fits(text) ? text : keepStart(word);
}

/** Maps each name to a short name that no other name has. A name that can't be told apart when shortened stays whole. */
export function shortenNames(names: Iterable<string>): ReadonlyMap<string, string> {
  const shortNames = new Map([...names].map((name) => [name, name]));
  let longNames = [...shortNames.keys()].filter((name) => !fits(name));
  for (const shorten of [keepStart, keepLastWord, keepEnd]) {
    const takenNames = new Set(shortNames.values());
    longNames = [...groupBy(longNames, shorten)].flatMap(([shortName, group]) => {
      const [name] = group;
      if (name === undefined || group.length > 1 || takenNames.has(shortName)) return group;
      shortNames.set(name, shortName);
      return [];
    });
  }
  return shortNames;
}
