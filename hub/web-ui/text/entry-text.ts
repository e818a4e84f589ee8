/** Lays out the Markdown of an entry or a guide. This module is loaded when the first one is shown. */

import { listMentions } from '../../../core/model/entry/mentions';
import { renderField } from '../../../core/model/fields/labels';
import type { EntryDetail, EntryField } from '../../../core/model/protocol/web-api';
import { buildPage } from '../../../core/reading/page/build-page';
import { buildRuleText } from '../../../core/reading/page/build-rule';
import type { TextLinks } from '../../../core/reading/page/links';
import { buildField, type PageText } from '../../../core/reading/page/page-data';
import { element, type PageNode } from '../../../core/reading/page/tree';
import { buildEntryHref } from './text-links';

export { buildRemarks } from '../../../core/reading/page/build-note';
export { buildPage, buildTitle } from '../../../core/reading/page/build-page';

/**
 * Returns the fields to show. If the status names the same successor as the notice above the text, only its reason is
 * kept, as a "Note": `Superseded by <link> on 2026-01-31: too slow` -> `too slow`.
 */
function listFields({ fields, warnings }: EntryDetail): readonly EntryField[] {
  const { link: successorLink } = warnings.find(({ label }) => label === 'obsolete') ?? {};

  const listed: EntryField[] = [];
  for (const field of fields) {
    const [, link, rest = '', ...otherParts] = field.parts ?? [];
    const isSuccessor = typeof link === 'object' && link.sequence === successorLink?.sequence;
    if (field.name !== 'Status' || !isSuccessor || typeof rest !== 'string' || otherParts.length > 0) {
      listed.push(field);
      continue;
    }

    const reason = rest.replace(/^(?: on [\d-]{10})?[\s:,.]*/, '');
    if (reason !== '') listed.push({ name: 'Note', text: reason });
  }
  return listed;
}

/** The links of a field that refers to other entries stand for all of its text, so its first word is enough here. */
function toMarkdown({ name, text, parts }: EntryField): string {
  return name === '' ? text : renderField(name, parts === undefined ? text : (text.split(/\s/, 1)[0] ?? ''));
}

function buildOwnText(entry: EntryDetail, links: TextLinks, passageLine: number): PageText {
  const fields = listFields(entry);
  const buildReferences = (name: string, value: string): PageNode | undefined =>
    fields
      .find((field) => field.name === name && field.text.startsWith(value))
      ?.parts?.map((part) => (typeof part === 'string' ? part : buildEntryHref(part)));

  // Only a record has authors. Its first field is its document, which starts with a copy of its front matter.
  const isRecord = entry.authors !== undefined;
  const { front_matter: frontMatter } = entry;
  const document = fields[0]?.text ?? '';
  const facts = fields.slice(1);
  const copiedLines = frontMatter === undefined ? 0 : frontMatter.split('\n').length + 1;
  const text = isRecord ? document.split('\n').slice(copiedLines).join('\n') : fields.map(toMarkdown).join('\n\n');
  const source = isRecord
    ? ({ form: 'document', frontMatter, fields: facts.map((fact) => [fact.name, fact.text] as const) } as const)
    : ({ form: 'fields', hidesNothing: true } as const);
  const mentions = new Set(listMentions(text));
  return buildPage({ ...source, text, buildReferences, passageLine: passageLine || undefined }, { ...links, mentions });
}

/** @param adoption for a rule, the fields that say who follows it */
export function buildEntryText(
  entry: EntryDetail,
  links: TextLinks,
  passageLine: number,
  adoption: PageNode,
): PageText {
  const { rule, proposed_text: draft } = entry;
  const source = rule && buildField('Source', [element('code', {}, rule.file), ` in ${entry.origin}`]);
  const text =
    rule && source
      ? buildRuleText(rule, rule.reason, [source, adoption], links)
      : buildOwnText(entry, links, passageLine);
  if (draft === undefined) return text;

  // The hub's images belong to the text in effect.
  const draftLinks = { ...links, findImage: undefined, mentions: new Set(listMentions(draft)) };
  const { body } = buildPage({ form: 'rule', text: draft }, draftLinks);
  return { ...text, body: [text.body, buildField('Draft text', body)] };
}
