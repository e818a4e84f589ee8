import assert from 'node:assert/strict';
import { outlineRecord } from '../../../../../core/documents/records/writing/outline';
import { renderRecord } from '../../../../../core/documents/records/writing/template';

const SECTIONS = '## Context\n\nCron overlaps.\n\n## Decision\n\nUse a queue.';

describe('a field that is given for a new record', () => {
  for (const isDocument of [false, true])
    it(`takes the place of what ctx would fill in, ${isDocument ? 'above a document' : 'in a template'}`, () => {
      const text = `# 1. Use cron\n\n## Status\n\nAccepted\n\n## Owner\n\nBob\n\n${SECTIONS}\n`;
      const neighbors = ['3', '2', '1'].map((digits) => ({ ...outlineRecord(text), digits, stem: `${digits}-cron` }));
      const header = { title: 'Use a queue', digits: '4', day: '2026-03-01', author: 'ada', about: [], replaces: [] };
      const record = { ...header, fields: { owner: 'Payments' }, body: SECTIONS, isDocument };
      const written = renderRecord(record, undefined, neighbors);
      assert.deepEqual(written.match(/^## Owner\n\n.*/gm), ['## Owner\n\nPayments']);
    });
});
