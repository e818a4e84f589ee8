/**
 * Versions 0.3.0 to 0.13.0 pinned a rule in two blocks if 0.2.0 couldn't read all of its settings: a `ctx-rule` block
 * without those settings, and a `rule-settings` block with the whole front matter. The header's `settings` line is the
 * checksum of the latter blocks.
 */

import { formatFrontMatter, splitFrontMatter } from '../model/context-files/front-matter';

export const isSettingsBlock = ({ info }: { readonly info: string }): boolean => info.startsWith('rule-settings ');

/** Replaces the front matter of a `ctx-rule` block. */
export const applySettingsBlock = (ruleText: string, settingsText: string): string =>
  formatFrontMatter([settingsText]) + (splitFrontMatter(ruleText)?.body ?? ruleText);
