/** Why a page isn't a guide. The names appear in JSON output. */

const ADD = 'To read it anyway, list it under "guides" in .context/project.yml.';
const EDIT = 'To read it, edit .context/project.yml.';

/**
 * Each reason has a short label, which a summary shows after a folder or page, and an explanation for a single page.
 */
const REASONS = {
  off: ['guides are off', `The project has "guides: false". ${EDIT}`],
  excluded: ['excluded', `It matches "excludeGuides". ${EDIT}`],
  record: ['record', 'It is a decision record.'],
  hidden: ['hidden', `Its name or folder starts with a dot. ${ADD}`],
  private: ['private', `Its name or folder says that it is private. ${ADD}`],
  agents: ['for agents', `It has instructions for AI agents. ${ADD}`],
  changelog: ['changelog', `It is a changelog or a release note. ${ADD}`],
  notice: ['license or notice', `It is a license, or a standard notice such as a list of authors. ${ADD}`],
  template: ['template', `It is a template, or a part of other pages. ${ADD}`],
  translation: ['translation', `It is a translation of another page. ${ADD}`],
  old_version: ['old version', `It belongs to an old version. ${ADD}`],
  archive: ['archive', `It is archived. ${ADD}`],
  draft: ['draft', `It is in a folder of drafts. ${ADD}`],
  post: ['blog', `It is a blog post or a news item. ${ADD}`],
  meeting: ['meeting notes', `It has the notes of a meeting. ${ADD}`],
  plan: ['plan', `It is a plan or a task. ${ADD}`],
  sample: ['test or example', `It belongs to a test or an example. ${ADD}`],
  third_party: ['third party', `It belongs to third-party code. ${ADD}`],
  product: ['product content', `It is a part of the product, or build output. ${ADD}`],
  generated: ['generated', `It is in a folder of generated pages. ${ADD}`],
  data: ['site data', `It is in a folder of pages that are mostly front matter. ${ADD}`],
  limit: ['over the limit', 'The project has too many pages. To make room, list folders under "excludeGuides".'],
  // Only a mirror has these reasons.
  legal: ['legal', `It may be a legal paper. ${ADD}`],
  people: ['about people', `It may be an interview or a review of a person. ${ADD}`],
  dated: ['dated', `It has a date in its name or folder, and isn't an incident report. ${ADD}`],
  unpublished: ['marked as draft or private', 'Its front matter, title or name marks it as a draft, or as private.'],
  possible_record: ['may be a record', 'It may be a decision record, which is never published as a guide.'],
  chapter: ['part of an unpublished record', "It belongs to a decision record that isn't published."],
  new_kind: ['waits for --guides', "The hub's operator hasn't agreed to publish it yet."],
  new_page: ['waits for excludeGuides', 'An item of "excludeGuides" has stopped matching.'],
} as const satisfies Readonly<Record<string, readonly [label: string, explanation: string]>>;

export type Reason = keyof typeof REASONS;

export interface Omission {
  readonly leftOut: Reason;
  /** The folder that has the reason, or else the page itself. */
  readonly place: string;
}

export const getReasonLabel = (reason: Reason): string => REASONS[reason][0];

export const explainReason = (reason: Reason): string => REASONS[reason][1];

const NOT_OVERRULED_BY_GLOBS: ReadonlySet<Reason> = new Set([
  'off',
  'excluded',
  'record',
  'limit',
  'unpublished',
  'possible_record',
  'chapter',
  'new_kind',
  'new_page',
]);

/** Whether a glob under `guides` can overrule the reason. */
export const canBeAdded = (reason: Reason): boolean => !NOT_OVERRULED_BY_GLOBS.has(reason);
