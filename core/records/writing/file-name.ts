/** Names a new record like the others in its folder. No I/O. */
import { findMostCommon } from './status-style';

interface NameParts {
  /** The text before the number or date, such as `ADR-`. */
  readonly prefix: string;
  readonly digits: string | undefined;
  readonly date: string | undefined;
  readonly separator: string;
  readonly slug: string;
  /** Such as `.md` or `/README.md`. */
  readonly ending: string;
}

/** Keeps paths well below the Windows limit of 260 characters. */
const MAX_SLUG_LENGTH = 60;
/** The spelling of names drifts, so only the latest ones count. */
const RECENT_COUNT = 7;
const NAME =
  /^(?:((?:[a-z]{1,12}[-_ ]){0,2}[a-z]{0,8})(?:((?:19|20)\d\d[-_]?[01]\d[-_]?[0-3]\d)|(\d{1,6})(?!\d))([-_. ]*?)(?![-_ ]|\. ))?([^/]*?)((?:\/[^/]+)?\.\w+)$/i;

export function parseName(name: string): NameParts {
  const [, prefix = '', date, digits, separator = '', slug = '', ending = '.md'] = NAME.exec(name) ?? [];
  // The digit in `use-s3.md` numbers nothing.
  if (
    digits !== undefined &&
    prefix !== '' &&
    digits.length < 3 &&
    !/^(?:[a-z]{0,2}dr|rfc|decision)|^[A-Z]{2}/.test(prefix)
  )
    return { prefix: '', date, digits: undefined, separator: '', slug: name.slice(0, -ending.length), ending };
  return { prefix, date, digits, separator, slug, ending };
}

function toSlug(title: string, slugs: readonly string[]): string {
  const joiner = findMostCommon(slugs.flatMap((slug) => slug.match(/[-_ ]/g) ?? [])) ?? '-';
  const keepsCase = slugs.filter((slug) => /^\p{Lu}/u.test(slug)).length > slugs.length / 2;
  const plainTitle = title
    .normalize('NFKD')
    .replaceAll(/(?<=[a-z])\p{M}+|['’]/giu, '')
    .normalize('NFC');
  const words = (keepsCase ? plainTitle : plainTitle.toLowerCase()).match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}]{0,59}/gu) ?? [
    'decision',
  ];
  let length = -1;
  return words.filter((word, index) => (length += word.length + 1) <= MAX_SLUG_LENGTH || index === 0).join(joiner);
}

/**
 * @param names the paths of the folder's records from that folder, newest first
 * @param takenNames the paths of all files whose numbers are in use, including those on other branches
 * @param day `YYYY-MM-DD`
 * @returns the path from the folder, and the number as it is written there
 */
export function nameRecord(
  title: string,
  day: string,
  names: readonly string[],
  takenNames: readonly string[],
): { readonly name: string; readonly digits: string | undefined } {
  const parts = names.map(parseName);
  const getShape = ({ prefix, date, digits, ending }: NameParts): string =>
    [prefix, !date, !digits, ending.includes('/')].join();
  const model = findMostCommon(parts, getShape) ?? parseName('0000-title.md');
  const siblings = parts.filter((part) => getShape(part) === getShape(model)).slice(0, RECENT_COUNT);
  const highest = takenNames
    .flatMap((name) => [name, name.slice(name.indexOf('/') + 1)].map(parseName))
    .filter(
      ({ prefix, slug }) =>
        !/^(?:adr.)?template$/i.test(slug) &&
        (/^(?:adr.?)?$/i.test(prefix) || prefix.toLowerCase() === model.prefix.toLowerCase()),
    )
    .reduce((max, { digits = '0' }) => Math.max(max, Number(digits)), 0);
  const digits = model.digits && String(highest + 1).padStart(model.digits.length, '0');
  const date = model.date && day.replaceAll('-', /[-_]/.exec(model.date)?.[0] ?? '');
  const separator = findMostCommon(siblings.map((part) => part.separator)) ?? '-';
  const slug =
    model.slug === ''
      ? ''
      : separator +
        toSlug(
          title,
          siblings.map((part) => part.slug),
        );
  const ending = /\.(?:mdx?|markdown)$/i.test(model.ending) ? model.ending : model.ending.replace(/\w+$/, 'md');
  return { name: `${model.prefix}${digits ?? date ?? ''}${slug}${ending}`, digits };
}
