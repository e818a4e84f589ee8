/** Builds the content in which a decision record travels. */

import { formatRecordContent } from '../../core/documents/records/content';
import type { DecisionRecord } from '../../core/documents/records/record';

const DEFAULTS: DecisionRecord = {
  path: 'docs/adr/0011-sessions.md',
  key: '',
  label: 'ADR-11',
  title: 'Session storage',
  status: undefined,
  date: '2024-06-18',
  authors: [],
  about: [],
  links: [],
  replaces: [],
  replacedBy: [],
  summary: '',
  document: '',
};

/** Another record's ID is its key. */
export const recordContent = (facts: Partial<DecisionRecord>): string =>
  formatRecordContent({ ...DEFAULTS, ...facts }, ({ key }) => key);
