/** Reads a rule's texts from Git for `MergedTexts`, which loads this file only if a rule has a draft. */

import { RULES_DIR } from '../../rules/formats/model';
import { loadLocalRules } from '../rules/rule-files';
import { type CommittedRule, readRuleHistory, type RuleHistoryQuery, readRuleTip } from './rule-history';

export class CommittedRuleTexts {
  private readonly folders: readonly string[];

  constructor(private readonly root: string) {
    this.folders = [RULES_DIR, ...loadLocalRules(root).config.folders.map(({ path }) => path)];
  }

  private toQuery(ruleId: string): RuleHistoryQuery {
    return { root: this.root, folders: this.folders, ruleIds: new Set([ruleId]) };
  }

  /** Lists the commits that changed or deleted a rule, newest first. */
  async listCommits(ruleId: string, refs: readonly string[]): Promise<readonly CommittedRule[]> {
    return (await readRuleHistory(this.toQuery(ruleId), refs))?.get(ruleId) ?? [];
  }

  /** @returns no text if the branch lacks the rule, or undefined if Git fails or the rule's file is invalid there */
  async readTip(ruleId: string, ref: string): Promise<readonly string[] | undefined> {
    const tip = await readRuleTip(this.toQuery(ruleId), ref);
    if (tip === undefined) return undefined;
    const texts = tip.get(ruleId)?.map(({ content }) => content);
    if (texts !== undefined) return texts;

    const [lastCommit] = await this.listCommits(ruleId, [ref]);
    return lastCommit?.rule === undefined ? [] : undefined;
  }
}
