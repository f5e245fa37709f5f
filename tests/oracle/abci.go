// Writes tests/vectors/abci with CometBFT's own encoder: each file is a request and its response, as on the socket.
//
// usage, in the source of CometBFT v0.38.17: go run PATH/abci.go FOLDER
package main

import (
	"bytes"
	"os"
	"path/filepath"
	"time"

	. "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"
)

func write(name string, request *Request, response *Response) {
	var out bytes.Buffer
	if WriteMessage(request, &out) != nil || WriteMessage(response, &out) != nil ||
		os.WriteFile(filepath.Join(os.Args[1], name+".bin"), out.Bytes(), 0o644) != nil {
		panic(name)
	}
}

func main() {
	key, address, root := bytes.Repeat([]byte("k"), 32), bytes.Repeat([]byte("a"), 20), []byte("root")
	txs := [][]byte{[]byte("first"), {}, bytes.Repeat([]byte("x"), 300)}
	when := time.Unix(1700000000, 123456789)
	who := Validator{Address: address, Power: 1}
	lies := []Misbehavior{{Type: MisbehaviorType_DUPLICATE_VOTE, Validator: who, Height: 298, Time: when}}
	snapshot := &Snapshot{Height: 300, Format: 1, Chunks: 2, Hash: root, Metadata: []byte("about")}
	refusal := "TRUNCATED: the data is truncated"
	params := types.DefaultConsensusParams().ToProto()
	params.Abci.VoteExtensionsEnableHeight = 1

	write("echo", ToRequestEcho("hello"), ToResponseEcho("hello"))
	write("flush", ToRequestFlush(), ToResponseFlush())
	write("exception", ToRequestInfo(&RequestInfo{Version: "0.37.0", AbciVersion: "1.0.0"}), ToResponseException("too old"))
	write("info", ToRequestInfo(&RequestInfo{Version: "0.38.17", BlockVersion: 11, P2PVersion: 8, AbciVersion: "2.0.0"}),
		ToResponseInfo(&ResponseInfo{Data: "credimus", Version: "1.2", AppVersion: 1, LastBlockHeight: 300, LastBlockAppHash: root}))
	write("init_chain", ToRequestInitChain(&RequestInitChain{Time: when, ChainId: "chain", ConsensusParams: &params,
		Validators: []ValidatorUpdate{Ed25519ValidatorUpdate(key, 7)}, InitialHeight: 1}),
		ToResponseInitChain(&ResponseInitChain{AppHash: root}))
	write("query", ToRequestQuery(&RequestQuery{Path: "/p2p", Prove: true}), ToResponseQuery(&ResponseQuery{}))
	write("check_tx", ToRequestCheckTx(&RequestCheckTx{Tx: txs[0], Type: CheckTxType_Recheck}),
		ToResponseCheckTx(&ResponseCheckTx{Code: 1, Log: refusal}))
	write("prepare", ToRequestPrepareProposal(&RequestPrepareProposal{MaxTxBytes: 1 << 20, Txs: txs, Height: 300, Time: when,
		LocalLastCommit: ExtendedCommitInfo{Votes: []ExtendedVoteInfo{{Validator: who, VoteExtension: root}}}}),
		ToResponsePrepareProposal(&ResponsePrepareProposal{Txs: txs}))
	write("process", ToRequestProcessProposal(&RequestProcessProposal{Txs: txs, Height: 300, Time: when}),
		ToResponseProcessProposal(&ResponseProcessProposal{Status: ResponseProcessProposal_REJECT}))
	write("extend", ToRequestExtendVote(&RequestExtendVote{Hash: key, Height: 300, Time: when, Txs: txs}),
		ToResponseExtendVote(&ResponseExtendVote{VoteExtension: root}))
	write("verify", ToRequestVerifyVoteExtension(&RequestVerifyVoteExtension{ValidatorAddress: address, Height: 300, VoteExtension: root}),
		ToResponseVerifyVoteExtension(&ResponseVerifyVoteExtension{Status: ResponseVerifyVoteExtension_ACCEPT}))
	write("finalize", ToRequestFinalizeBlock(&RequestFinalizeBlock{Txs: txs, Misbehavior: lies, Hash: key, Height: 300, Time: when}),
		ToResponseFinalizeBlock(&ResponseFinalizeBlock{TxResults: []*ExecTxResult{{}, {}, {}},
			ValidatorUpdates: []ValidatorUpdate{Ed25519ValidatorUpdate(key, 0), Ed25519ValidatorUpdate(key, 1)}, AppHash: root}))
	write("commit", ToRequestCommit(), ToResponseCommit(&ResponseCommit{RetainHeight: 300}))
	write("list", ToRequestListSnapshots(&RequestListSnapshots{}),
		ToResponseListSnapshots(&ResponseListSnapshots{Snapshots: []*Snapshot{snapshot}}))
	write("offer", ToRequestOfferSnapshot(&RequestOfferSnapshot{Snapshot: snapshot, AppHash: key}),
		ToResponseOfferSnapshot(&ResponseOfferSnapshot{Result: ResponseOfferSnapshot_REJECT}))
	write("load", ToRequestLoadSnapshotChunk(&RequestLoadSnapshotChunk{Height: 300, Format: 1, Chunk: 2}),
		ToResponseLoadSnapshotChunk(&ResponseLoadSnapshotChunk{Chunk: root}))
	write("apply", ToRequestApplySnapshotChunk(&RequestApplySnapshotChunk{Index: 200, Chunk: root, Sender: "peer"}),
		ToResponseApplySnapshotChunk(&ResponseApplySnapshotChunk{Result: ResponseApplySnapshotChunk_REJECT_SNAPSHOT}))
}
