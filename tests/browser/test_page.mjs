// The page in a real browser, against a real group (world.py). The parts share one browser and run in this order:
// those that only read come first, and the partition is last.
import './page/list.mjs';
import './page/question.mjs';
import './page/certificate.mjs';
import './page/group.mjs';
import './page/writing.mjs';
import './page/topics.mjs';
import './page/access.mjs';
import './page/connection.mjs';
