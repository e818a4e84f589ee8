/**
 * Asks the gate about an entry, record (ADR) or rule in a mirrored commit. `planPass` does that for each new or changed
 * item. A "chain" is all versions of one entry on the hub (see `tip.ts`).
 */

import type { Candidate } from '../../withholding/candidate';
import { askGate } from '../../withholding/gate';
import type { WithheldText } from '../../withholding/withheld-text';
import { type HeldEntry, toHoldReason } from '../messages';
import type { Chain, LoggedVersion, ProjectChains, TipItem } from '../tip/tip';

export interface HoldInput {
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

function toMirroredEntry(item: TipItem, chain: Chain | undefined, input: HoldInput): Candidate {
  const formerTexts = item.formerContents ?? [];
  const readable = (chain?.versions ?? []).filter(({ isWithheld }) => !isWithheld);
  const published = readable.filter(({ meta }) => meta?.draft === undefined);
  const hasText = ({ content }: LoggedVersion): boolean => content === item.content || formerTexts.includes(content);
  const listLegacyTexts = (): readonly string[] =>
    input.listLegacyContents(item).filter((text) => !published.some(({ content }) => content === text));

  return {
    kind: 'mirrored entry',
    source: { text: item.content, isRule: item.kind === 'rule', readFile: () => input.readText(item.file) },
    previous: findPrevious(item, chain, input.chains),
    formerTexts,
    record: item.record && { newest: chain?.versions.at(-1), listLegacyTexts },
    withheldParts: item.withheldParts ?? [],
    isFormerChapter: item.isFormerChapter === true,
    exemptions: {
      isReleased: (key) => input.allowed.has(key),
      hasSharedSecrets: readable.some(hasText),
      hasPublishedText: published.some(hasText),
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
