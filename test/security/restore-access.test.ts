import { onLayout } from '../support/layouts';
import { restoreProperty } from '../support/restore-property';

onLayout('access after a restore', 'one node', restoreProperty);
