/** The everyday commands, in display order. Their summaries are here so that `ctx --help` loads no command. */
export const SUMMARIES = {
  init: 'Set up this project, and connect it with --share',
  add: 'Add a decision, learning, convention, task or rule',
  edit: 'Change an entry or rule in your editor',
  feed: 'Show what is new since you last looked',
  search: 'Search entries and guides from all projects',
  why: 'Show the entries about a file',
  show: 'Show an entry',
  reply: 'Reply to an entry, or agree or object',
  accept: 'Make a proposal, draft or earlier decision current',
  status: 'Show queued entries and unshared changes',
  share: 'Send queued entries (use --changed to send edits)',
  review: 'Find entries that may be out of date',
  retire: 'Mark an entry as no longer current',
  rules: 'Show the rules for this project or a file',
  check: "Check your changes against the project's rules",
} as const;
