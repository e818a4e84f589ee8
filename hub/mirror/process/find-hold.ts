/** Decides whether an item must wait for an operator, because it has withheld text or may have a secret. No I/O. */
import { sha256, sha256Hex } from '../../../core/machine/files/sha256';
import { encodeJsonString, hashContent } from '../../../core/protocol/log-line';
import { findSecret, findSecretLine } from '../../../core/protocol/secret-scanner';
import type { HeldEntry } from '../messages';
import type { Chain, LoggedVersion, ProjectChains, TipItem } from './tip';
import { describeWithheldLines, type WithheldLines } from './withheld-lines';

export interface HoldInput {
  readonly chains: ProjectChains;
  readonly withheldLines: WithheldLines;
  readonly readText: (file: string) => string | undefined;
  /** Lists the contents that earlier versions of ctx would publish for an item. */
  readonly listLegacyContents: (item: TipItem) => readonly string[];
}

const isReadableCopy = (version: LoggedVersion, { content, formerContent }: TipItem): boolean =>
  !version.isWithheld && (version.content === content || version.content === formerContent);

/** Creates a function that lists the withheld versions which an item continues, or repeats as a whole. */
function createVersionFinder({ chains, listLegacyContents }: HoldInput) {
  const withheld = chains.versions.filter(({ isWithheld }) => isWithheld);
  const byHash = new Map(withheld.map((version) => [version.content_sha256, version]));
  const findText = (content: string): LoggedVersion | undefined =>
    byHash.get(hashContent(sha256, encodeJsonString(content)));

  const findRepeated = (item: TipItem, { versions = [] }: Partial<Chain> = {}): LoggedVersion | undefined => {
    const counted = versions.filter(({ meta, isWithheld }) => meta?.draft === undefined && !isWithheld);
    // A text that has counted since, or that was never taken from readers, needs no second release.
    const hasCounted = (text: string): boolean => counted.some(({ content }) => content === text);
    if (withheld.length === 0 || counted.some((version) => isReadableCopy(version, item))) return undefined;
    const [sameText] = [item.content, item.formerContent ?? []].flat().flatMap((text) => findText(text) ?? []);
    if (sameText !== undefined || item.record === undefined) return sameText;
    // Neither a hash nor the lines show that a retracted edit was corrected, because it may have added only a short line.
    const newest = versions.at(-1);
    if (newest?.isWithheld === true) return newest;
    return listLegacyContents(item).flatMap((text) => (hasCounted(text) ? [] : (findText(text) ?? [])))[0];
  };

  return (item: TipItem, chain: Chain | undefined): readonly string[] => {
    const counting = [chain, ...(item.formerIds ?? []).map((formerId) => chains.find(formerId))].find(
      (candidate) => candidate?.counting !== undefined,
    )?.counting;
    return [counting, findRepeated(item, chain)].flatMap((version) => (version?.isWithheld === true ? version.id : []));
  };
}

function describeSecret({ record, file, content }: TipItem, { readText }: HoldInput): string | undefined {
  const secret = findSecret(content);
  if (secret === undefined) return undefined;
  // A record's summary repeats a part of its document, but not line by line.
  const text = record !== undefined && findSecret(record.document)?.kind === secret.kind ? record.document : content;
  const line = findSecretLine(text, readText(file) ?? '') ?? `${secret.line} of the entry`;
  return `It may contain a secret (${secret.kind}) on line ${line}.`;
}

export function createHoldFinder(input: HoldInput): (item: TipItem, chain: Chain | undefined) => HeldEntry | undefined {
  const { withheldLines, readText } = input;
  const listWithheldIds = createVersionFinder(input);
  return (item, chain) => {
    const { kind, id, file, content, withheldParts = [] } = item;
    const withheldIds = listWithheldIds(item, chain);
    const held = { id, file, key: sha256Hex([...withheldIds, ...withheldParts, content].join('\n')).slice(0, 32) };
    if (withheldIds.length > 0) return { ...held, reason: 'withdrawn', message: 'It was retracted or hidden.' };
    if (withheldParts.length > 0)
      return { ...held, reason: 'withdrawn', message: 'An entry that was retracted or hidden may be a part of it.' };
    const lines = kind === 'adoption' ? [] : withheldLines.find(content, kind === 'rule');
    if (lines.length > 0)
      return { ...held, reason: 'withdrawn', message: describeWithheldLines(lines, readText(file) ?? '') };
    // If readers have this text already, its author has allowed it.
    if (chain?.versions.some((version) => isReadableCopy(version, item)) === true) return undefined;
    const message = describeSecret(item, input);
    return message === undefined ? undefined : { ...held, reason: 'secret', message };
  };
}
