/**
 * The text of an adoption entry (docs/reference/protocol/entries.md#adoption): prose for a reader of the log,
 * followed by the same data as JSON.
 *
 * An adoption entry is a project's report of which rules it has copied ("pinned") from one source, and its exceptions.
 */

import { tryParseJson } from '../../base/try-parse-json';
import { pluralize } from '../../base/units';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { STATUS_MARKER } from '../../model/fields/markers';
import type { ReportedException } from '../../model/protocol/adoption-api';
import {
  ADOPTION_FORMAT_VERSION,
  adoptionSchema,
  MAX_ADOPTION_TEXT_LENGTH,
} from '../../model/protocol/adoption-schema';
import { toCodeSpan } from '../base/inline-markdown';
import { describeExceptionScope } from './adoption-wording';

/** What a project reports about one source. */
export interface Adoption {
  readonly kind: 'hub' | 'git';
  /** A project name, or a normalized Git address. */
  readonly source: string;
  readonly version: string;
  /** The selection in `rules.yml`, which determines whether a new rule would be followed. */
  readonly folder: string | null;
  readonly only: readonly string[];
  /** The pinned rules: entry IDs for a project on the hub, and names for a Git repository. */
  readonly rules: readonly string[];
  readonly exceptions: readonly ReportedException[];
}

const DATA_START = '\n\n```json\n';
const DATA_END = '\n```';

/** Writes `rule:api-key:<hash>` as `rule:api-key (<hash>)`, which the secret scanner doesn't mistake for an API key. */
const encodePin = (pin: string): string => pin.replace(/:([0-9a-f]{16})$/, ' ($1)');
const decodePin = (text: string): string => text.replace(/ \(([0-9a-f]{16})\)$/, ':$1');

/** Puts the project's text in code spans, so that it can't add links, fields or a status to the entry. */
const formatException = (exception: ReportedException): string =>
  `- ${toCodeSpan(exception.rule)} is ${describeExceptionScope(exception, toCodeSpan)}: ` +
  toCodeSpan(toSingleLine(exception.reason, MAX_ADOPTION_TEXT_LENGTH));

/** @param sourceName the source's name in `rules.yml` */
export function formatAdoptionEntry(project: string, sourceName: string, adoption: Adoption): string {
  const { source, version, rules, exceptions } = adoption;
  const paragraphs = [
    `${project} follows the rules of ${sourceName}`,
    `This is a status report from ctx, not a convention. ${project} has pinned ${pluralize(rules.length, 'rule')} ` +
      `from ${toCodeSpan(source)} at version ${toCodeSpan(version)}, with ${pluralize(exceptions.length, 'exception')}.`,
  ];
  if (exceptions.length > 0) paragraphs.push(exceptions.map(formatException).join('\n'));

  // The secret scanner judges a value by the words before it on its line, so each value gets its own line.
  const json = JSON.stringify(
    { adoption: ADOPTION_FORMAT_VERSION, ...adoption, rules: rules.map(encodePin) },
    undefined,
    1,
  );
  return (paragraphs.join('\n\n') + DATA_START + json + DATA_END).toWellFormed();
}

export const formatEndedAdoptionEntry = (project: string, key: string): string =>
  `${project} no longer follows the rules of ${key}\n\n${STATUS_MARKER}Retired, because its project has unfollowed the source`;

/** @returns undefined if the project has stopped following, or the text is invalid or in a newer format */
export function parseAdoptionEntry(content: string): Adoption | undefined {
  const start = content.lastIndexOf(DATA_START);
  if (start === -1 || !content.endsWith(DATA_END)) return undefined;
  const { data } = adoptionSchema.safeParse(tryParseJson(content.slice(start + DATA_START.length, -DATA_END.length)));
  return data && { ...data, rules: data.rules.map(decodePin) };
}
