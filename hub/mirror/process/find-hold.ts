/**
 * Asks the gate about an entry, record (ADR) or rule in a mirrored commit. `planPass` does that for each new or changed
 * item. A "chain" is all versions of one entry on the hub (see `tip.ts`).
 */

import { sha256Hex } from '../../../core/machine/files/sha256';
import { entryKey } from '../../../core/model/entry/entry';
import { hashSource, type Salts } from '../../../core/model/entry/salts';
import type { Candidate } from '../../withholding/candidate';
import { askGate } from '../../withholding/gate';
import type { WithheldText } from '../../withholding/withheld-text';
import { type HeldEntry, toHoldReason } from '../messages';
import type { Chain, LoggedVersion, ProjectChains, TipItem } from '../tip/tip';

export interface HoldInput {
  readonly project: string;
  readonly salts: Salts;
  readonly chains: ProjectChains;
  readonly withheld: WithheldText;
  /** The release keys of the held-back texts that an operator has allowed to be published. See `HeldEntry.key`. */
  readonly allowed: ReadonlySet<string>;
  readonly readText: (file: string) => string | undefined;
  /** Lists the contents that the hub may have for an item as legacy entries. */
  readonly listLegacyContents: (item: TipItem) => readonly string[];
}

/**
 * Finds the item's last version that isn't a draft. This also looks under its former IDs, or renaming a withheld record
 * would publish it again.
 */
function findPrevious(item: TipItem, chain: Chain | undefined, chains: ProjectChains): LoggedVersion | undefined {
  if (chain?.lastFinal !== undefined) return chain.lastFinal;

  for (const formerId of item.formerIds ?? []) {
    const version = chains.find(formerId)?.lastFinal;
    if (version !== undefined) return version;
  }
  return undefined;
}

export function hashRecordSource(
  { record }: Pick<TipItem, 'record'>,
  { readText, salts }: HoldInput,
): string | undefined {
  return record && hashSource({ key: record.key, text: readText(record.path) ?? '' }, salts, sha256Hex);
}

function toMirroredEntry(item: TipItem, chain: Chain | undefined, input: HoldInput): Candidate {
  const formerTexts = item.formerContents ?? [];
  const readable = (chain?.versions ?? []).filter(({ isWithheld }) => !isWithheld);
  const published = readable.filter(({ meta }) => meta?.draft === undefined);
  const hasText = ({ content }: LoggedVersion): boolean => content === item.content || formerTexts.includes(content);
  const listLegacyTexts = (): readonly string[] =>
    input.listLegacyContents(item).filter((text) => !published.some(({ content }) => content === text));

  // An operator may have unhidden a later draft alone. That ends the hide, and its text may be merged.
  const previous = findPrevious(item, chain, input.chains);
  const isHidden = Boolean(previous?.hiddenContent);
  const laterDrafts = readable.filter(({ sequence }) => sequence > (previous?.sequence ?? 0));
  const isUnhidden = isHidden && laterDrafts.some(hasText);
  const isCovered = previous !== undefined && isHidden && laterDrafts.length === 0;

  return {
    kind: 'mirrored entry',
    source: { text: item.content, isRule: item.kind === 'rule', readFile: () => input.readText(item.file) },
    previous: isUnhidden ? undefined : previous,
    hiddenAs: isCovered ? entryKey({ origin: input.project, id: chain?.id ?? previous.id }) : undefined,
    formerTexts,
    record: item.record && {
      newest: chain?.versions.at(-1),
      sourceHash: hashRecordSource(item, input),
      listLegacyTexts,
    },
    withheldParts: item.withheldParts ?? [],
    isFormerChapter: item.isFormerChapter === true,
    exemptions: {
      isReleased: (key) => input.allowed.has(key),
      hasSharedSecrets: readable.some(hasText),
      hasPublishedText: isUnhidden || published.some(hasText),
      isAdoptionReport: item.kind === 'adoption',
    },
  };
}

/** @returns why the item is held back, `released` if an operator has let it through, or else undefined */
export function findItemHold(
  item: TipItem,
  chain: Chain | undefined,
  input: HoldInput,
): HeldEntry | 'released' | undefined {
  const { hold, isReleased } = askGate(toMirroredEntry(item, chain, input), input.withheld);
  if (hold === undefined) return isReleased === true ? 'released' : undefined;
  return {
    id: item.id,
    file: item.file,
    key: hold.releaseKey ?? '',
    reason: toHoldReason(hold),
    message: hold.message,
  };
}

/**
 * Whether a held item is an edit of a hidden entry that the hub should store. No reader gets it, but unhiding the entry
 * then releases this text, and not the one that was hidden.
 */
export function isHiddenEdit(item: TipItem, chain: Chain | undefined, input: HoldInput): boolean {
  const hiddenText = chain?.lastFinal?.hiddenContent;
  // A new version supersedes the last readable one, and the hide wouldn't cover that.
  if (!hiddenText || item.waits === true || chain.versions.some(({ isWithheld }) => !isWithheld)) return false;
  if ([item.content, ...(item.formerContents ?? [])].some((text) => text.trim() === hiddenText)) return false;

  const entry = toMirroredEntry(item, chain, input);
  const exemptions = { ...entry.exemptions, staysHidden: true };
  return askGate({ ...entry, exemptions }, input.withheld).hold === undefined;
}
