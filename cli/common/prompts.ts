export { createPrompter, type InputFlags, isAttended } from '../../core/machine/terminal/prompts';
