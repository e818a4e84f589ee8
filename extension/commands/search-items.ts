/** The rows and the title of the search quick pick. */

import * as vscode from 'vscode';
import { formatLabeledTitle } from '../../core/code-links/link-text';
import { getKindInfo } from '../../core/entry/entry-kind';
import { formatWarning, getWarnings, listLabels } from '../../core/entry/entry-warnings';
import { describeCorrections } from '../../core/entry/search-corrections';
import { getEditorLabel } from '../../core/entry/stage';
import { escapeLine, toSingleLine } from '../../core/entry/untrusted-text';
import type { GuideView } from '../../core/guides/guide';
import { summarizeHit } from '../../core/search/entry-passage';
import { isGuideHit, type MixedHit } from '../../core/search/guide-hits';
import { findGuidePassage } from '../../core/search/guide-passage';
import type { Hit } from '../../core/search/search';
import { findMissingWords } from '../../core/search/weak-match';
import { type EntryView, getShortName } from '../../core/view/entry-view';
import { toQuickPickText, withoutIcons } from '../common/safe-text';
import { entryUri, showEntry } from '../feed/entry-uri';
import { guideUri, showGuide } from '../feed/guide-uri';
import type { Project } from '../project/project';
import { getHitKey, type ProjectHit } from './window-search';

export interface HitItem extends vscode.QuickPickItem {
  /** Identifies the result across searches. */
  readonly key?: string;
  readonly hit?: MixedHit<EntryView>;
  /** The URI to open: a page. Absent for an action. */
  readonly uri?: vscode.Uri;
  readonly show: (preserveFocus: boolean) => Promise<void>;
}

export function describeResults(items: readonly HitItem[]): string | undefined {
  const hits = items.flatMap(({ hit }) => hit ?? []);
  if (hits.length === 0) return 'No results. Try different keywords.';
  const missingWords = findMissingWords(hits);
  // A title has room for about 80 characters.
  if (missingWords !== undefined)
    return `Only weak matches. The best one lacks: ${toSingleLine(missingWords.join(', '), 40)}`;
  return describeCorrections(hits) || undefined;
}

/** A row has room for one short excerpt. */
const getExcerpt = (hit: Hit<EntryView>, position: number): string =>
  summarizeHit(hit, position).replace(/^Decision(?: Outcome)? › |^Chosen option: /i, '');

function toEntryItem(project: Project, hit: Hit<EntryView>, position: number): HitItem {
  const { entry, via } = hit;
  const { kind, origin = project.origin, date } = entry;
  const labels = listLabels(entry, getWarnings(entry), getEditorLabel(entry));
  // The label says enough about an archived project, so its entries keep their excerpts.
  const warnings = getWarnings({ ...entry, archived: undefined });
  if (via === 'meaning') labels.unshift('related');
  const excerpts = warnings.length === 0 ? [getExcerpt(hit, position)] : warnings.map(formatWarning);
  const day = date?.slice(0, 'YYYY-MM-DD'.length) ?? '';
  const label = entry.label && getShortName(entry, project.origin);
  const uri = entryUri(project.id, { ...entry, origin });
  return {
    uri,
    hit,
    show: (preserveFocus) => showEntry(uri, preserveFocus),
    label: toQuickPickText(formatLabeledTitle({ ...entry, label })),
    description: labels.join(' · '),
    detail: withoutIcons(
      [...(label === undefined ? [origin, day] : []), ...excerpts].filter((text) => text !== '').join(' · '),
    ),
    iconPath: new vscode.ThemeIcon(warnings.length === 0 ? getKindInfo(kind).icon : 'warning'),
    // Without `alwaysShow`, VS Code hides items that don't contain the typed text.
    alwaysShow: true,
  };
}

/** A longer title would push the word "guide" out of its row. */
const MAX_GUIDE_TITLE_LENGTH = 60;

function toGuideItem(project: Project, hit: Hit<GuideView>, position: number): HitItem {
  const { entry: guide } = hit;
  const { brief, line } = findGuidePassage(hit, position);
  const { path, title, file } = guide;
  const selected = { source: project.id, project: guide.project, path, title, isLocal: file !== undefined, line };
  return {
    uri: guideUri(selected),
    hit,
    show: (preserveFocus) => showGuide(selected, preserveFocus),
    label: withoutIcons(toSingleLine(guide.title, MAX_GUIDE_TITLE_LENGTH)),
    description: withoutIcons(escapeLine(`guide · ${guide.project} · ${guide.path}:${line}`)),
    detail: withoutIcons([guide.changed ?? [], brief].flat().join(' · ')),
    iconPath: new vscode.ThemeIcon('file-text'),
    alwaysShow: true,
  };
}

export const toHitItem = ({ project, hit }: ProjectHit, position: number): HitItem => ({
  key: getHitKey({ project, hit }),
  ...(isGuideHit(hit) ? toGuideItem(project, hit, position) : toEntryItem(project, hit, position)),
});

export const toActionItem = (label: string, detail: string, icon: string, show: () => Promise<void>): HitItem => ({
  label,
  detail,
  iconPath: new vscode.ThemeIcon(icon),
  alwaysShow: true,
  show,
});
