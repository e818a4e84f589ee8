/**
 * Converts a record (an ADR) into entries exactly as a mirror of version 0.7.0 did.
 *
 * If such an entry was redacted, the hub has only the hash of its text. The gate compares that with the hash of
 * this result, so that it doesn't publish the same record again in today's layout.
 */

import { convertSources, parseSource } from '../../core/integrations/import/convert-sources';
import { linkReplacements } from '../../core/integrations/import/link-replacements';
import { sha256 } from '../../core/machine/files/sha256';
import { formatLocalDate } from '../../core/model/context-files/entry-input';
import { parseContext } from '../../core/model/context-files/parse';
import { renderInput } from '../../core/model/context-files/render';
import { formatLocation, type TipItem } from '../mirror/tip/tip';

/** Creates a function that lists the contents of the entries that 0.7.0 made of a record. */
export function createLegacyLayout(
  items: readonly TipItem[],
  readText: (file: string) => string | undefined,
  exists: (file: string) => boolean,
): (item: TipItem) => readonly string[] {
  const ids = new Map<string, string>();
  for (const { record, id } of items) {
    if (record !== undefined) ids.set(formatLocation(record), id);
  }

  // An entry's date isn't part of its content.
  const options = { now: formatLocalDate(new Date()), commitDates: new Map<string, string>(), sha256 };
  const convert = (files: readonly string[]) => {
    const parsed = files.map((source) =>
      parseSource({ source, text: readText(source) ?? '', keepsComments: true }, exists),
    );
    const inputs = convertSources(parsed, options)
      .inputs.flatMap((copy) => (copy.earlierCopies?.length ? copy.earlierCopies : copy))
      .map((copy) => {
        const id = ids.get(formatLocation({ path: copy.source, key: copy.key })) ?? copy.input.id;
        return { ...copy, input: { ...copy.input, id } };
      });
    return linkReplacements(inputs).inputs;
  };

  // The records of a decision log share their file.
  const converted = new Map<string, ReturnType<typeof convert>>();
  return ({ record }) => {
    if (record === undefined) return [];
    const files = [...new Set([record, ...record.replaces, ...record.replacedBy].map(({ path }) => path))].sort();
    const inputs = converted.get(files.join('\n')) ?? convert(files);
    converted.set(files.join('\n'), inputs);

    return inputs
      .filter(({ source, key }) => source === record.path && (record.key === '' || key === record.key))
      .map(({ input }) => parseContext(input.type, renderInput(input)).entries[0]?.content)
      .filter((content) => content !== undefined);
  };
}
