/**
 * Decides whether an entry, record (ADR) or rule in a mirrored commit is held back from readers. `planPass` asks this
 * for each new or changed item.
 *
 * An item is held back if it may have a secret, or if it would bring back "withheld" text, which is text that was
 * retracted, redacted or hidden. It then waits until an operator releases it. A "chain" is all versions of one entry on
 * the hub (see `tip.ts`).
 */

import { sha256, sha256Hex } from '../../../core/machine/files/sha256';
import { encodeJsonString, hashContent } from '../../../core/model/protocol/log-line';
import { describeFindings } from '../../withholding/describe-findings';
import { type Finding, findHolds } from '../../withholding/find-holds';
import type { WithheldText } from '../../withholding/withheld-text';
import { type HeldEntry, WITHHELD } from '../messages';
import type { Chain, LoggedVersion, ProjectChains, TipItem } from './tip';

export interface HoldInput {
  readonly chains: ProjectChains;
  readonly withheld: WithheldText;
  readonly readText: (file: string) => string | undefined;
  /** Lists the contents that earlier versions of ctx would publish for an item. */
  readonly listLegacyContents: (item: TipItem) => readonly string[];
}

/** Whether readers have an item's text in this version, as it is read now or as an earlier release read it. */
const isReadableCopy = (version: LoggedVersion, { content, formerContents = [] }: TipItem): boolean =>
  !version.isWithheld && [content, ...formerContents].includes(version.content);

/** Finds the withheld versions that an item would bring back. */
class WithheldVersions {
  /** An erased version has lost its text, but still has the hash of it. */
  private readonly byHash: ReadonlyMap<LoggedVersion['content_sha256'], LoggedVersion>;

  constructor(private readonly input: HoldInput) {
    const withheld = input.chains.versions.filter(({ isWithheld }) => isWithheld);
    this.byHash = new Map(withheld.map((version) => [version.content_sha256, version]));
  }

  /** Lists the withheld versions that the item is the next version of, or whose whole text it repeats. */
  list(item: TipItem, chain: Chain | undefined): readonly LoggedVersion[] {
    const continued = this.findContinued(item, chain);
    const repeated = this.findRepeated(item, chain?.versions ?? []);

    const versions: LoggedVersion[] = [];
    if (continued?.isWithheld === true) versions.push(continued);
    if (repeated?.isWithheld === true) versions.push(repeated);
    return versions;
  }

  /**
   * Finds the item's last version that isn't a draft. This also looks under its former IDs, or renaming a withheld
   * record would publish it again.
   */
  private findContinued({ formerIds = [] }: TipItem, chain: Chain | undefined): LoggedVersion | undefined {
    if (chain?.lastFinal !== undefined) return chain.lastFinal;

    for (const formerId of formerIds) {
      const version = this.input.chains.find(formerId)?.lastFinal;
      if (version !== undefined) return version;
    }
    return undefined;
  }

  /**
   * Finds a withheld version whose text the item repeats, or may repeat.
   * @param chainVersions the versions in the item's chain
   */
  private findRepeated(item: TipItem, chainVersions: readonly LoggedVersion[]): LoggedVersion | undefined {
    if (this.byHash.size === 0) return undefined;

    // If readers have the text in a version that isn't a draft, it was released or never withheld. It needs no release.
    const published = chainVersions.filter(({ meta, isWithheld }) => meta?.draft === undefined && !isWithheld);
    if (published.some((version) => isReadableCopy(version, item))) return undefined;

    for (const text of [item.content, ...(item.formerContents ?? [])]) {
      const version = this.findText(text);
      if (version !== undefined) return version;
    }
    if (item.record === undefined) return undefined;

    // A retracted edit may have added only a short line. Neither a hash nor the erased lines show whether the record
    // still has that line, so an operator has to decide.
    const newest = chainVersions.at(-1);
    if (newest?.isWithheld === true) return newest;

    // If an earlier version of ctx published the record, the hub has the hash of that version's layout.
    for (const text of this.input.listLegacyContents(item)) {
      if (published.some(({ content }) => content === text)) continue;
      const version = this.findText(text);
      if (version !== undefined) return version;
    }
    return undefined;
  }

  private findText(content: string): LoggedVersion | undefined {
    return this.byHash.get(hashContent(sha256, encodeJsonString(content)));
  }
}

/** Lists the withheld lines and the secrets that hold an item back. */
function listItemFindings(item: TipItem, chain: Chain | undefined, input: HoldInput): readonly Finding[] {
  const { kind, file, content } = item;
  // If readers have this text already, its author has allowed its secrets.
  const isShared = chain?.versions.some((version) => isReadableCopy(version, item)) === true;

  const findings = findHolds(
    { kind: kind === 'rule' ? 'rule' : 'entry', text: content, readFile: () => input.readText(file) },
    input.withheld,
  );
  return findings.filter(({ cause }) => {
    if (cause === 'secret') return !isShared;
    // An adoption is held back only for a secret, and not for withheld lines.
    return kind !== 'adoption';
  });
}

/** Creates a function that says why an item is held back, and returns undefined if it may be published. */
export function createHoldFinder(input: HoldInput): (item: TipItem, chain: Chain | undefined) => HeldEntry | undefined {
  const withheldVersions = new WithheldVersions(input);

  return (item, chain) => {
    const { id, file, content, withheldParts = [] } = item;
    const versions = withheldVersions.list(item, chain);
    const withheldIds = versions.map((version) => version.id);
    const findings = listItemFindings(item, chain, input);

    const reasons: string[] = [];
    if (withheldIds.length > 0) {
      const isHidden = versions.every(({ hiddenContent }) => Boolean(hiddenContent));
      reasons.push(isHidden ? 'It is hidden.' : 'It was retracted or redacted.');
    }
    if (withheldParts.length > 0) reasons.push('An entry that was retracted, redacted or hidden may be a part of it.');
    if (item.isFormerChapter === true) reasons.push("It belongs to a deleted record that readers didn't get.");
    if (reasons.length === 0 && findings.length === 0) return undefined;

    // A release is stored as this key. An edit, or another withheld version, changes the key and so needs a new
    // release.
    const releaseKey = sha256Hex([...withheldIds, ...withheldParts, content].join('\n')).slice(0, 32);
    const hasWithheldText = reasons.length > 0 || findings.some(({ cause }) => cause !== 'secret');
    const message = [...reasons, describeFindings(findings)].join(' ').trim();
    return { id, file, key: releaseKey, reason: hasWithheldText ? WITHHELD : 'secret', message };
  };
}
