/**
 * Finds the values that a new record can copy from its "neighbors", the folder's latest records. Those are
 * conventions, such as `layout: adr`. Facts, such as a record's reviewers, aren't copied.
 *
 * A value may depend on its record. To compare such values, each is turned into a pattern, with a "slot" in place of
 * the record's name, number or status. `adr-12` and `adr-13` have the same pattern, which gives `adr-14` for record 14.
 */

import { parseName } from './file-name';
import type { Field, Outline } from './outline';
import { locateStatuses } from './status-style';
import { findHabit, type RecordStyle } from './style';

/** The parts of a record's name and status that a field's value may repeat, as `slug: 0012-queue` does. */
interface Identity {
  /** The file's name without its extension, such as `0012-queue`. */
  readonly stem?: string | undefined;
  readonly digits: string | undefined;
  readonly status: string | undefined;
}

// A slot is a private-use character whose offset from this one is a part's index in `listParts`.
const FIRST_SLOT = 0xe000;
const SLOT = /[\uE000-\uE004]/g;

/**
 * Lists a record's parts, such as `0012-queue`, `queue`, `0012`, `12` and `Accepted`. `toPattern` replaces them in this
 * order, so a part comes before those that it contains. Otherwise, `0012-queue` would never be found as a whole.
 */
function listParts({ stem, digits, status }: Identity): readonly (string | undefined)[] {
  return [stem, stem && parseName(`${stem}.md`).slug, digits, digits && String(Number(digits)), status];
}

/** Replaces the parts of a record's identity in a value with slots. */
function toPattern(value: string, identity: Identity): string {
  let pattern = value;
  for (const [index, part] of listParts(identity).entries()) {
    const start = part ? pattern.indexOf(part) : -1;
    if (!part || start === -1) continue;
    const before = pattern.slice(0, start);
    const after = pattern.slice(start + part.length);
    // The 12 in `2012` or `12th` isn't the record's number.
    const isInLongerWord = /\d$/.test(before) || /^[\da-z]/i.test(after);
    if (!isInLongerWord) pattern = before + String.fromCodePoint(FIRST_SLOT + index) + after;
  }
  return pattern;
}

/** Matches the fields for people, links and progress. They are never copied, even if all records agree so far. */
const FACT_NAME =
  /review|approv|consult|inform|sign|stake|people|particip|attend|super[sc]ed|replac|relat|implement|ticket|issue|date|_at$/i;

/** Whether a YAML value opens a list or a map with `[` or `{`, and doesn't end with `]` or `}`. */
const continuesOnNextLine = (value: string): boolean => /^[[{]/.test(value) && !/[\]}]$/.test(value);

/**
 * Returns the value of a field that only repeats its record's number, name or status, as in `slug: 12`, or that all of
 * the latest records have in their front matter.
 */
export function findSharedValue(
  { name, form }: Field,
  newIdentity: Identity,
  { neighbors }: RecordStyle,
): string | undefined {
  const read = ({ fields }: Outline): string | undefined => fields.find((field) => field.name === name)?.value;
  const patterns = neighbors.map((neighbor) => {
    const value = read(neighbor);
    return (
      value &&
      toPattern(value, {
        stem: neighbor.stem,
        digits: neighbor.digits?.padStart(newIdentity.digits?.length ?? 0, '0'),
        status: locateStatuses(neighbor)[0]?.value,
      })
    );
  });

  // The usual pattern is the one that the very latest neighbors agree on, or else the one that most have.
  const usual = findHabit(patterns);
  // In YAML, `|` or `>` only announces a value on the following lines.
  if (!usual || FACT_NAME.test(name) || /^[|>]/.test(usual)) return undefined;

  // A value without slots is copied as it is, if it is a whole value and all neighbors have it.
  if (usual.search(SLOT) === -1) {
    if (form !== 'front matter' || continuesOnNextLine(usual)) return undefined;
    return neighbors.every((neighbor) => read(neighbor) === usual) ? usual : undefined;
  }

  // Fill the slots with the new record's own parts, if it has all of them.
  const parts = listParts(newIdentity);
  const getPart = (slot: string): string | undefined => parts[(slot.codePointAt(0) ?? 0) - FIRST_SLOT];
  const canFillAll = usual.match(SLOT)?.every(getPart) === true;
  return canFillAll ? usual.replaceAll(SLOT, (slot) => getPart(slot) ?? '') : undefined;
}
